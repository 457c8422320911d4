import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { PRESETS } from '../../src/lab/playground/presets.ts';
import { language, textsOf } from '../shared/language.ts';
import { NodeField } from '../shared/node-field.tsx';
import { describeNode, looksOf, statesOf } from './node-looks.ts';
import {
  nodesCutOff,
  secondsUntilKnown,
  selected,
  shownRuns,
  type ShownRun,
} from './playground.ts';

const TEXTS = {
  en: {
    nodes: 'Nodes. Arrow keys select one.',
    known: (system: string, seconds: string) => `${system}: all know after ${seconds} s`,
  },
  zh: {
    nodes: '节点。用方向键选择。',
    known: (system: string, seconds: string) => `${system}：${seconds} 秒后全部知道`,
  },
};

/** Pictures of one run, or of two beside each other. */
export function Pictures(): JSX.Element {
  const runs = shownRuns.value;
  return (
    <div class="pictures">
      {runs.map((run, i) => (
        <figure key={i}>
          {runs.length > 1 && <figcaption>{captionOf(run)}</figcaption>}
          <Picture run={run} />
        </figure>
      ))}
    </div>
  );
}

/** Names the system, and says how long it took when all know. */
function captionOf(run: ShownRun): string {
  const { title } = PRESETS[run.settings.preset];
  const seconds = secondsUntilKnown(run);
  return seconds === undefined ? title : textsOf(TEXTS).known(title, seconds);
}

/** All nodes at the shown moment. */
function Picture({ run }: { readonly run: ShownRun }): JSX.Element {
  const frame = run.session.frame.value;
  const { messages, question } = frame;
  const looks = useMemo(() => looksOf(question, language.value), [question, language.value]);
  const states = useMemo(() => statesOf(frame), [frame]);
  const cutOff = nodesCutOff();
  const isHalved = cutOff.length === Math.floor(run.settings.nodes / 2);
  return (
    <div class={`picture drawing ${isHalved ? 'halved' : ''}`}>
      <NodeField
        label={textsOf(TEXTS).nodes}
        states={states}
        looks={looks}
        lines={messages}
        selected={selected.value}
        isHalved={isHalved}
        circled={isHalved ? [] : cutOff.filter((node) => node < states.length)}
        onSelect={(node) => (selected.value = node)}
        describe={(node) => describeNode(frame, node, language.value, cutOff.includes(node))}
      />
    </div>
  );
}
