import type { JSX } from 'preact';
import { hasSetting, LIMITS, nodesMaxOf } from '../../src/lab/playground/settings.ts';
import { PRESETS, type PresetName } from '../../src/lab/playground/presets.ts';
import { ruleText } from '../../src/lab/playground/rule-text.ts';
import { language, textsOf } from '../shared/language.ts';
import { NumberField, SliderField } from '../shared/number-field.tsx';
import { FoldedPanel } from './folded-panel.tsx';
import { lossField } from './loss-field.ts';
import { change, rival, settings } from './playground.ts';

const TEXTS = {
  en: {
    title: 'Settings: system, size, network, chance',
    preset: 'Gossip like',
    rival: 'Compare with',
    none: 'nothing',
    seed: 'Seed',
    redraw: 'Next seed',
    nodes: 'Nodes',
    fanout: 'Fanout',
    interval: 'Interval',
    loss: 'Packet loss',
    latency: 'Latency',
  },
  zh: {
    title: '设置：系统、规模、网络、随机种子',
    preset: '传播方式',
    rival: '对比',
    none: '无',
    seed: '随机种子',
    redraw: '下一个种子',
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
      <div class="choices">
        <Choice<PresetName>
          label={texts.preset}
          value={settings.value.preset}
          options={presetTitles()}
          onChange={(preset) => change({ preset })}
        />
        <Choice<PresetName | ''>
          label={texts.rival}
          value={rival.value ?? ''}
          options={{ '': texts.none, ...presetTitles() }}
          onChange={(preset) => change({}, preset === '' ? undefined : preset)}
        />
        <Seed />
      </div>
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
        max={nodesMaxOf(preset, question, rival.value)}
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

function Choice<T extends string>(props: {
  readonly label: string;
  readonly value: T;
  readonly options: Readonly<Record<T, string>>;
  readonly onChange: (value: T) => void;
}): JSX.Element {
  return (
    <label>
      <span>{props.label}</span>
      <select
        value={props.value}
        onChange={({ currentTarget }) => props.onChange(currentTarget.value as T)}
      >
        {Object.entries<string>(props.options).map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

function presetTitles(): Record<PresetName, string> {
  const titles = Object.entries(PRESETS).map(([name, { title }]) => [name, title]);
  return Object.fromEntries(titles) as Record<PresetName, string>;
}

function limitsOf(name: keyof typeof LIMITS): { readonly min: number; readonly max: number } {
  const [min, max] = LIMITS[name];
  return { min, max };
}
