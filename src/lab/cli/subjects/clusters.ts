import { Option, type Command } from 'commander';
import { integerBetween, listOf } from '../../../cli/flags.ts';
import { groupBy } from '../../../core/group-by.ts';
import { measureClusters, type ClusterCost } from '../../subjects/clusters.ts';
import { barRows } from '../charts/row-charts.ts';
import { rounded } from '../text/results.ts';
import { answerWith, medianOf } from './subject-command.ts';
import type { SubjectAnswer, SubjectFlags } from './subject-command.ts';

interface ClustersFlags extends SubjectFlags {
  readonly clusters: readonly number[];
}

const HELP = `
The nodes form equal clusters of hearsay, which know nothing of each other.
Memory is that of the state, as tuning.dataBytesMax counts it. For the traffic
of other systems by size, run hearsay sim compare.

Examples:
  hearsay sim clusters
  hearsay sim clusters --nodes 500 --clusters 1,5 --chart traffic.svg`;

export function registerClusters(sim: Command): void {
  const command = sim
    .command('clusters')
    .description('compare one cluster with several: traffic and memory')
    .addOption(
      new Option('--clusters <n,…>', 'numbers of clusters')
        .argParser(listOf(integerBetween(1, 500)))
        .default([1, 2, 5, 20], '1,2,5,20'),
    )
    .addHelpText('after', HELP);
  answerWith(command, {
    nodes: [2, 200, 1000],
    runs: 1,
    variants: ({ clusters, nodes }: ClustersFlags) =>
      clusters.map((count) => ({ clusters: Math.min(count, nodes) })),
    costMs: ({ clusters, nodes }) => nodes * (1 + (0.06 * nodes) / clusters),
    run: (options) => [measureClusters(options)],
    answer,
  });
}

function answer(rows: readonly ClusterCost[], flags: ClustersFlags): SubjectAnswer {
  const texts = TEXTS[flags.lang];
  const costs = Array.from(
    groupBy(rows, ({ clusters }) => clusters),
    ([clusters, all]) => {
      const of = (key: keyof ClusterCost, unit = 1): number =>
        rounded(medianOf(all.map((row) => row[key] / unit)))!;
      return {
        clusters,
        members: of('members'),
        idle: of('idleBytesPerSecond'),
        writing: of('writingBytesPerSecond'),
        state: of('stateBytes', 1000),
      };
    },
  );
  const bars = (key: 'writing' | 'state'): object =>
    barRows(
      costs.map((cost) => ({ row: `${cost.clusters} × ${cost.members}`, value: cost[key] })),
      texts.columns[key],
    );
  return {
    title: texts.title,
    caption: texts.caption(flags),
    table: costs.map((cost) =>
      Object.fromEntries(
        Object.entries(texts.columns).map(([key, name]) => [name, cost[key as keyof Cost]]),
      ),
    ),
    summary: [...new Set([costs[0]!, costs.at(-1)!])].map(texts.summary).join(' '),
    spec: { vconcat: [bars('writing'), bars('state')] },
  };
}

type Cost = Readonly<Record<'clusters' | 'members' | 'idle' | 'writing' | 'state', number>>;

const en = {
  title: 'One cluster or several?',
  caption: ({ nodes }: ClustersFlags): string =>
    `Costs for each of ${nodes} nodes. Writing: each sets a key of 100 bytes every 10 s. ` +
    'Up to 32 members, each gets a write once. Above that, gossip sends several copies.',
  columns: {
    clusters: 'clusters',
    members: 'members',
    idle: 'idle, bytes/s',
    writing: 'writing, bytes/s',
    state: 'memory of state, kB',
  },
  summary: ({ members, writing, state }: Cost): string =>
    `In a cluster of ${members}, a node sends ${writing} bytes a second and keeps ${state} kB.`,
};

const zh: typeof en = {
  title: '一个集群，还是多个？',
  caption: ({ nodes }) =>
    `${nodes} 个节点中每个节点的开销。写入：每个节点每 10 秒写一个 100 字节的键。` +
    '不超过 32 个成员时，每个成员只收到一份；更多时，gossip 会发送多份。',
  columns: {
    clusters: '集群数',
    members: '成员数',
    idle: '空闲，字节/秒',
    writing: '写入，字节/秒',
    state: '状态内存，kB',
  },
  summary: ({ members, writing, state }) =>
    `在 ${members} 个成员的集群中，每个节点每秒发送 ${writing} 字节，保存 ${state} kB。`,
};

const TEXTS = { en, zh };
