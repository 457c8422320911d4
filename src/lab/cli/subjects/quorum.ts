import type { Command } from 'commander';
import { groupBy } from '../../../core/group-by.ts';
import { mean } from '../../statistics.ts';
import { measureQuorum, QUORUM_PHASES, type QuorumAttempt } from '../../subjects/quorum.ts';
import { BAR_SHARE, ROW_HEIGHT } from '../charts/row-charts.ts';
import { rounded } from '../text/results.ts';
import { answerWith, medianOf } from './subject-command.ts';
import type { SubjectAnswer, SubjectFlags } from './subject-command.ts';

const HELP = `
The shared map uses gossip. Locks use a leader and a majority of at most five
voters, as Raft does. Each second, each side tries both, for half a second. A
write is done when all nodes in reach have it. Messages are all that the map or
the locks send in that time, also for upkeep. A packet takes 1 to 20 ms.

Examples:
  hearsay sim quorum
  hearsay sim quorum --nodes 3 --chart partition.svg`;

export function registerQuorum(sim: Command): void {
  const command = sim
    .command('quorum')
    .description('compare gossip with a quorum in a partition: map and locks')
    .addHelpText('after', HELP);
  answerWith(command, {
    nodes: [3, 5, 5],
    runs: 5,
    variants: () => [{}],
    costMs: () => 300,
    run: measureQuorum,
    answer,
  });
}

function answer(rows: readonly QuorumAttempt[], flags: SubjectFlags): SubjectAnswer {
  const texts = TEXTS[flags.lang];
  const share = (operation: string, place: string): string =>
    `${percentDone(rows.filter((row) => row.operation === operation && placeOf(row) === place))} %`;
  const groups = groupBy(rows, (row) => `${placeOf(row)} ${row.operation}`);
  const table = Array.from(groups.values(), (same) => ({
    [texts.when]: texts.places[placeOf(same[0]!)],
    [texts.operation]: texts.operations[same[0]!.operation],
    [texts.done]: percentDone(same),
    [texts.delay]: rounded(medianOf(same.flatMap(({ delayMs }) => delayMs ?? []))),
    [texts.messages]: mean(same.map(({ messages }) => messages)).toFixed(1),
  }));
  const writes = rows.filter(({ operation }) => operation === 'map');
  const merged = writes.filter(({ isEverywhere }) => isEverywhere).length;
  const sides = (['majority', 'minority'] as const).map((side) =>
    texts.summary(texts.sides[side], share('map', side), share('lock', side)),
  );
  return {
    title: texts.title,
    caption: texts.caption(flags),
    table,
    summary: [
      ...sides,
      texts.noMajority((flags.nodes - 1) >> 1, flags.nodes),
      texts.merged(merged, writes.length),
    ].join(' '),
    spec: chartOf(rows, texts),
  };
}

function chartOf(rows: readonly QuorumAttempt[], texts: typeof en): SubjectAnswer['spec'] {
  const cells = groupBy(rows, ({ operation, side, second }) => `${operation} ${side} ${second}`);
  const values = Array.from(cells.values(), (same) => {
    const { operation, side, second } = same[0]!;
    const row = `${texts.sides[side]}: ${texts.operations[operation]}`;
    return { row, second, end: second + 1, done: percentDone(same) };
  });
  const scale = { domain: [0, 100], range: ['#f5d9a0', '#0072b2'], interpolate: 'rgb' };
  const encoding = {
    x: { field: 'second', type: 'quantitative', title: texts.seconds },
    x2: { field: 'end' },
    y: { field: 'row', type: 'nominal', title: null, sort: null },
    color: {
      field: 'done',
      type: 'quantitative',
      title: texts.done,
      scale,
      legend: { orient: 'bottom' },
    },
  };
  const mark = { type: 'bar', height: { band: BAR_SHARE } };
  return { data: { values }, width: 400, height: { step: ROW_HEIGHT }, mark, encoding };
}

function placeOf({ phase, side }: QuorumAttempt): keyof typeof en.places {
  return phase === 'apart' ? side : phase;
}

function percentDone(attempts: readonly QuorumAttempt[]): number {
  return Math.floor(mean(attempts.map(({ delayMs }) => (delayMs === null ? 0 : 100))));
}

const { before, apart } = QUORUM_PHASES;

const en = {
  title: 'Gossip or a quorum: what works in a partition?',
  caption: ({ nodes, runs }: SubjectFlags): string =>
    `${(nodes - 1) >> 1} of ${nodes} nodes are cut off from second ${before} to ${apart}. ` +
    `Done: within 0.5 s. Runs: ${runs}.`,
  when: 'when',
  operation: 'operation',
  done: 'done, %',
  delay: 'median delay, ms',
  messages: 'messages per try',
  seconds: 'seconds',
  places: {
    before: 'before',
    majority: 'apart, majority',
    minority: 'apart, minority',
    after: 'after',
  },
  sides: { majority: 'majority', minority: 'minority' },
  operations: { map: 'map write', lock: 'lock' },
  summary: (side: string, map: string, lock: string): string =>
    `The ${side} completes ${map} of its writes and ${lock} of its locks.`,
  noMajority: (few: number, all: number): string =>
    `There, ${few} of ${all} nodes can vote, and a lock needs ${(all >> 1) + 1}.`,
  merged: (merged: number, all: number): string =>
    `A minute after the last write, ${merged} of ${all} writes are on all nodes.` +
    (merged < all ? ' The rest wait for their repair over TCP, which is slow at this loss.' : ''),
};

const zh: typeof en = {
  title: 'Gossip 与多数派：网络分区时哪个可用？',
  caption: ({ nodes, runs }) =>
    `第 ${before} 至 ${apart} 秒，${nodes} 个节点中有 ${(nodes - 1) >> 1} 个被隔开。` +
    `完成：0.5 秒以内。运行 ${runs} 次。`,
  when: '时段',
  operation: '操作',
  done: '完成，%',
  delay: '延迟中位数，毫秒',
  messages: '每次的消息数',
  seconds: '秒',
  places: { before: '之前', majority: '分区，多数一侧', minority: '分区，少数一侧', after: '之后' },
  sides: { majority: '多数一侧', minority: '少数一侧' },
  operations: { map: '写入 map', lock: '加锁' },
  summary: (side, map, lock) => `${side}完成了 ${map} 的写入和 ${lock} 的加锁。`,
  noMajority: (few, all) =>
    `这一侧只有 ${few} 个节点能投票，而加锁需要 ${all} 票中的 ${(all >> 1) + 1} 票。`,
  merged: (merged, all) =>
    `最后一次写入一分钟后，${all} 次写入中有 ${merged} 次到达所有节点。` +
    (merged < all ? '其余的在等待 TCP 修复，在此丢包率下修复很慢。' : ''),
};

const TEXTS = { en, zh };
