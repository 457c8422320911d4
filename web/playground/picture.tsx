import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { isCrash } from '../../src/lab/playground/clicks.ts';
import { legendCounts, statesOf } from '../../src/lab/playground/frame-looks.ts';
import { roundAt } from '../../src/lab/playground/run-status.ts';
import { brokenLinks, isAboutData } from '../../src/lab/playground/scenes.ts';
import { NodeState } from '../../src/lab/playground/node-history.ts';
import { isCloseUp } from '../../src/lab/playground/settings.ts';
import { language, textsOf } from '../shared/language.ts';
import { NodeField, type NodeFieldProps } from '../shared/node-field.tsx';
import { NodeLegend } from '../shared/node-legend.tsx';
import { view } from './address.ts';
import { badgesOf } from './lessons/badges.ts';
import { describeNode, looksOf } from './node-looks.ts';
import { closeOnEscape, closePacket, NextPacket, openedIn, openPacket } from './opened-packet.tsx';
import { drawScene, packetAt, type PacketTarget } from './overlay.ts';
import './picture.css';
import {
  clicks,
  nodesCutOff,
  selected,
  shownCrash,
  shownRuns,
  type ShownRun,
} from './playground.ts';
import { wordingOf } from './row-table.tsx';
import { captionOf } from './status-text.ts';

const TEXTS = {
  en: {
    nodes: 'Nodes. Use the arrow keys to select one.',
    round: (round: number) => `Round ${round}`,
    roundAfter: (round: number) => `Round ${round} after the failure`,
    before: 'Before the failure',
    complete: (round: number) => `, converged in round ${round}`,
    detected: (round: number) => `, detected by all in round ${round}`,
    soon: 'is about to fail',
    down: 'is down',
    lost: 'lost',
    broken: 'broken link',
  },
  zh: {
    nodes: '节点。用方向键选择。',
    round: (round: number) => `第 ${round} 轮`,
    roundAfter: (round: number) => `故障后第 ${round} 轮`,
    before: '故障之前',
    complete: (round: number) => `，第 ${round} 轮全部知道`,
    detected: (round: number) => `，第 ${round} 轮全部得知`,
    soon: '即将故障',
    down: '已停机',
    lost: '丢失',
    broken: '链路中断',
  },
};

/** Pictures of one run, or of two beside each other. */
export function Pictures(): JSX.Element {
  const runs = shownRuns.value;
  const { settings } = runs[0]!;
  const isClose = isCloseUp(settings);
  return (
    <div class="pictures" onKeyDown={closeOnEscape}>
      {runs.map((run, i) => (
        <figure key={i}>
          <figcaption>
            {runs.length > 1 && <span class="run-title">{captionOf(run)}</span>}
            <Round run={run} />
            {isClose && <NextPacket run={run} />}
          </figcaption>
          <Picture run={run} />
        </figure>
      ))}
    </div>
  );
}

/** Counts intervals of gossip since the news or the crash. */
function Round({ run: { session, settings } }: { readonly run: ShownRun }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { ms, status } = session.frame.value;
  // Only these lessons speak of rounds.
  if (settings.scene && !['strangers', 'record'].includes(settings.scene.name))
    return <span class="round" />;
  const crash = settings.question === 'members' ? shownCrash.value : undefined;
  const startMs = crash?.atMs ?? 0;
  // Rounds count from the latest crash, but the result is that of the slowest.
  const hasSeveralCrashes = crash && crash !== clicks.value.find(isCrash);
  const { intervalMs } = settings;
  const [count, result] = crash
    ? [texts.roundAfter, texts.detected]
    : [texts.round, texts.complete];
  return (
    <span class="round">
      {ms < startMs ? texts.before : count(roundAt(ms - startMs, intervalMs))}
      {status.type === 'converged' && !hasSeveralCrashes && (
        <span class="quiet">{result(roundAt(status.afterMs, intervalMs))}</span>
      )}
    </span>
  );
}

/** Draws the crash and the partition, and in a small cluster names and packets. */
function useOverlay(run: ShownRun, nodes: number): Pick<NodeFieldProps, 'overlay' | 'actionAt'> {
  const { closeUp, ms, readings = [], values } = run.session.frame.value;
  const texts = textsOf(TEXTS);
  const crash = shownCrash.value;
  const node = crash !== undefined && 'nodes' in crash ? crash.nodes.at(-1)! : Infinity;
  const isDown = values[node] === NodeState.Down;
  const isMarked = node < nodes && (isDown || ms < crash!.atMs);
  const opened = openedIn(run);
  const cutOff = nodesCutOff.value;
  const targets = useRef<readonly PacketTarget[]>([]);
  return useMemo(() => {
    if (closeUp === undefined && !isMarked && cutOff.length === 0) return {};
    const isHalved = isFirstHalf(cutOff, run);
    const scene = {
      ms,
      named: closeUp === undefined ? 0 : nodes,
      badges: run.settings.scene ? readings.map((row) => badgesOf(row, nodes)) : [],
      crash: isMarked ? { node, text: `n${node} ${isDown ? texts.down : texts.soon}` } : undefined,
      isHalved,
      cutOff: isHalved ? [] : cutOff.filter((one) => one < nodes),
      packets: closeUp?.packets ?? [],
      // Only a lesson explains the rings.
      countdowns: view.value === 'free' ? [] : closeUp?.countdowns,
      opened,
      isAboutData: isAboutData(run.settings),
      wording: wordingOf(run),
      lost: texts.lost,
      broken: { links: nodes === 0 ? [] : brokenLinks(run.settings), text: texts.broken },
    };
    return {
      overlay: (surface) => (targets.current = drawScene(surface, scene)),
      actionAt(x, y) {
        const packet = packetAt(targets.current, [x, y]);
        return packet && (() => openPacket({ run, packet, ms }));
      },
    };
  }, [run, closeUp, node, isMarked, isDown, texts, opened, cutOff]);
}

function isFirstHalf(cutOff: readonly number[], { settings }: ShownRun): boolean {
  const half = Math.floor(settings.nodes / 2);
  return cutOff.length === half && cutOff.every((node) => node < half);
}

/** All nodes at the shown moment. */
function Picture({ run }: { readonly run: ShownRun }): JSX.Element {
  const frame = run.session.frame.value;
  const { messages, question } = frame;
  const looks = useMemo(() => looksOf(question, wordingOf(run)), [run, question, language.value]);
  const states = useMemo(() => statesOf(frame, isAboutData(run.settings)), [frame]);
  const overlay = useOverlay(run, states.length);
  const cutOff = nodesCutOff.value;
  return (
    <div class="drawing">
      <div class="picture">
        <NodeField
          label={textsOf(TEXTS).nodes}
          states={states}
          looks={looks}
          lines={messages}
          selected={selected.value}
          isHalved={isFirstHalf(cutOff, run) || run.settings.scene?.name === 'zones'}
          isNamed={frame.closeUp !== undefined}
          {...overlay}
          onSelect={(node) => {
            closePacket();
            selected.value = node;
          }}
          describe={(node) => describeNode(frame, node, wordingOf(run), cutOff.includes(node))}
        />
      </div>
      {shownRuns.value.length > 1 && <NodeLegend looks={looks} counts={legendCounts(frame)} />}
    </div>
  );
}
