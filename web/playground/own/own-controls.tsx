import type { JSX } from 'preact';
import { printable } from '../../../src/core/printable.ts';
import type { DemoAction } from '../../../src/lab/own/demo-steps.ts';
import type { OwnRecording } from '../../../src/lab/own/own-recording.ts';
import { SHOWN_NODES_MAX } from '../../../src/lab/own/shown-scenario.ts';
import { sizeOf } from '../../../src/lab/own/topology.ts';
import { textsOf } from '../../shared/language.ts';
import { NumberField, type NumberFieldProps } from '../../shared/number-field.tsx';
import { cutsAt } from './cuts.ts';
import { file, isRunning, player, runWith, selected, views } from './own-state.ts';
import { OWN_TEXTS } from './own-texts.ts';

export function Settings({ run }: { readonly run: OwnRecording }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  return (
    <>
      {file.value.hasScenario || sizeOf(run.topology) !== undefined ? (
        <span class="fixed-nodes">{texts.fixedNodes(run.names.length)}</span>
      ) : (
        <Setting
          label={texts.nodes}
          min={2}
          max={SHOWN_NODES_MAX}
          value={run.names.length}
          onChange={(nodes) => void runWith({ nodes })}
        />
      )}
      <Setting
        label={texts.loss}
        min={0}
        max={90}
        value={Math.round(100 * run.loss)}
        onChange={(percent) => void runWith({ loss: percent / 100 })}
      />
      <Setting
        label={texts.seed}
        min={0}
        max={999_999}
        value={run.seed}
        onChange={(seed) => void runWith({ seed })}
      />
    </>
  );
}

function Setting(props: NumberFieldProps): JSX.Element {
  return (
    <label class="row">
      {props.label}
      <NumberField {...props} />
    </label>
  );
}

/** Each button adds a fault at the shown moment. */
export function Faults({ run }: { readonly run: OwnRecording }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const node = run.names[selected.value]!;
  const view = views.value.running.get(node);
  const atMs = Math.floor(player.ms.value) + 1;
  const button = (text: string, action: DemoAction): JSX.Element => (
    <button
      // A disabled button would lose the focus.
      aria-disabled={isRunning.value}
      onClick={() => {
        if (!isRunning.value)
          void runWith({ faults: [...run.faults, { ...action, atMs }] }, atMs + 1);
      }}
    >
      {printable(text)}
    </button>
  );
  const cuts = cutsAt(run.faults, player.ms.value);
  const writes = run.faults.filter(({ type }) => type === 'command').length;
  const argument = `x=${String.fromCodePoint(65 + (writes % 26))}`;
  return (
    <div class="row">
      {view
        ? button(texts.crash(node), { type: 'crash', node })
        : button(texts.restart(node), { type: 'restart', node })}
      {cuts.nodes.length + cuts.pairs.length > 0
        ? button(texts.heal, { type: 'heal' })
        : button(texts.cut(node), { type: 'partition', groups: [[node]] })}
      {view &&
        run.hasWrite &&
        button(texts.write(node), { type: 'command', node, command: 'write', argument })}
      <button onClick={() => void runWith({ faults: undefined })}>{texts.reset}</button>
    </div>
  );
}
