import type { JSX } from 'preact';
import { firstHalf, type Action } from '../../src/lab/playground/clicks.ts';
import { NodeState } from '../../src/lab/playground/node-history.ts';
import { textsOf } from '../shared/language.ts';
import { NumberField } from '../shared/number-field.tsx';
import { act, nodesCutOff, selected, settings, shownRuns } from './playground.ts';

const TEXTS = {
  en: {
    title: 'Faults',
    network: 'Network',
    node: 'Node',
    hint: 'Click a node to crash, pause or restart it.',
    publish: 'Publish here',
    crash: 'Crash',
    'power-off': 'Power off',
    pause: 'Pause',
    resume: 'Resume',
    restart: 'Restart',
    isolate: 'Isolate',
    halve: 'Split in half',
    heal: 'Heal',
  },
  zh: {
    title: '故障',
    network: '网络',
    node: '节点',
    hint: '点击一个节点，可让它崩溃、暂停或重启。',
    publish: '在此发布',
    crash: '崩溃',
    'power-off': '断电',
    pause: '暂停',
    resume: '恢复',
    restart: '重启',
    isolate: '隔离',
    halve: '切成两半',
    heal: '恢复',
  },
};

/** Faults for the selected node and for the network. */
export function NodeActions(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { nodes, question } = settings.value;
  const node = selected.value;
  const state = shownRuns.value[0]!.session.frame.value.values[node ?? 0];
  const isPaused = state === NodeState.Paused;
  const isDown = state === NodeState.Down;
  return (
    <section class="actions" aria-label={texts.title}>
      <div class="row">
        <label class="row">
          {texts.node}
          <NumberField
            label={texts.node}
            value={node}
            min={0}
            max={nodes - 1}
            onChange={(value) => (selected.value = value)}
          />
        </label>
        {node === undefined || state === undefined ? (
          <span class="quiet">{texts.hint}</span>
        ) : (
          <>
            <ActionButton
              text={isPaused ? texts.resume : texts.pause}
              action={{ type: isPaused ? 'resume' : 'pause', nodes: [node] }}
              isPossible={!isDown}
            />
            <ActionButton
              text={texts.crash}
              action={{ type: 'crash', nodes: [node] }}
              isPossible={!isDown}
            />
            <ActionButton
              text={texts['power-off']}
              action={{ type: 'power-off', nodes: [node] }}
              isPossible={!isDown}
            />
            <ActionButton text={texts.restart} action={{ type: 'restart', nodes: [node] }} />
            <ActionButton text={texts.isolate} action={{ type: 'partition', nodes: [node] }} />
            {question === 'news' && (
              <ActionButton
                text={texts.publish}
                action={{ type: 'publish', nodes: [node] }}
                isPossible={!isDown && !isPaused}
              />
            )}
          </>
        )}
      </div>
      <div class="row">
        {texts.network}
        <ActionButton text={texts.halve} action={{ type: 'partition', nodes: firstHalf(nodes) }} />
        <ActionButton
          text={texts.heal}
          action={{ type: 'heal' }}
          isPossible={nodesCutOff.value.length > 0}
        />
      </div>
    </section>
  );
}

/** Stays in its place when its action is impossible, so that it keeps the focus. */
function ActionButton(props: {
  readonly text: string;
  readonly action: Action;
  readonly isPossible?: boolean;
}): JSX.Element {
  const { action, isPossible = true, text } = props;
  return (
    <button aria-disabled={!isPossible} onClick={() => isPossible && act(action)}>
      {text}
    </button>
  );
}
