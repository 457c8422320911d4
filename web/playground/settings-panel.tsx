import type { JSX } from 'preact';
import { hasSetting, LIMITS, nodesMaxOf } from '../../src/lab/playground/settings.ts';
import { rivalPreset } from '../../src/lab/playground/rival.ts';
import { ruleText } from '../../src/lab/playground/rule-text.ts';
import { language, textsOf } from '../shared/language.ts';
import { NumberField, SliderField } from '../shared/number-field.tsx';
import { FoldedPanel } from './folded-panel.tsx';
import { lossField } from './loss-field.ts';
import { change, rival, settings } from './playground.ts';

const TEXTS = {
  en: {
    title: 'Settings: size, timing, network, seed',
    seed: 'Seed',
    redraw: 'Next seed',
    nodes: 'Nodes',
    fanout: 'Fanout',
    interval: 'Interval',
    loss: 'Packet loss',
    latency: 'Latency',
  },
  zh: {
    title: '设置：规模、节奏、网络、随机种子',
    seed: '随机种子',
    redraw: '下一个随机种子',
    nodes: '节点数',
    fanout: '扇出',
    interval: '间隔',
    loss: '丢包率',
    latency: '延迟',
  },
};

/** Everything that a run depends on. */
export function SettingsPanel(): JSX.Element {
  const texts = textsOf(TEXTS);
  return (
    <FoldedPanel title={texts.title}>
      <Sliders />
      <p class="quiet">{ruleText(settings.value, language.value)}</p>
    </FoldedPanel>
  );
}

function Sliders(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { nodes, fanout, intervalMs, latencyMs, preset, question } = settings.value;
  return (
    <div class="sliders">
      <SliderField
        label={texts.nodes}
        value={nodes}
        min={LIMITS.nodes[0]}
        max={nodesMaxOf(preset, question, rivalPreset(rival.value))}
        isLogarithmic
        onChange={(value) => change({ nodes: value })}
      />
      {hasSetting(settings.value, 'fanout') && (
        <SliderField
          label={texts.fanout}
          value={fanout}
          {...limitsOf('fanout')}
          onChange={(value) => change({ fanout: value })}
        />
      )}
      {hasSetting(settings.value, 'intervalMs') && (
        <SliderField
          label={texts.interval}
          unit="ms"
          value={intervalMs}
          {...limitsOf('intervalMs')}
          isLogarithmic
          onChange={(value) => change({ intervalMs: value })}
        />
      )}
      <SliderField label={texts.loss} unit="%" {...lossField()} />
      <SliderField
        label={texts.latency}
        unit="ms"
        value={latencyMs}
        {...limitsOf('latencyMs')}
        isLogarithmic
        onChange={(value) => change({ latencyMs: value })}
      />
      <Seed />
    </div>
  );
}

function Seed(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { seed } = settings.value;
  return (
    <label>
      <span>{texts.seed}</span>
      <span class="row">
        <NumberField
          label={texts.seed}
          value={seed}
          {...limitsOf('seed')}
          onChange={(value) => change({ seed: value })}
        />
        <button onClick={() => change({ seed: seed + 1 })}>{texts.redraw}</button>
      </span>
    </label>
  );
}

function limitsOf(name: keyof typeof LIMITS): { readonly min: number; readonly max: number } {
  const [min, max] = LIMITS[name];
  return { min, max };
}
