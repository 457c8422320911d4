import type { Command } from 'commander';
import { exitWithUsageError, parseMilliseconds } from '../../../cli/flags.ts';
import { REDIS_CLUSTER_DEFAULTS } from '../../../systems/redis-cluster/config.ts';
import { measureRedis, REDIS_STEPS, type RedisTimes } from '../../subjects/redis.ts';
import { barRows } from '../charts/row-charts.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { answerWith, medianOf } from './subject-command.ts';
import type { SubjectAnswer, SubjectFlags } from './subject-command.ts';

interface RedisFlags extends SubjectFlags {
  readonly timeout: number;
}

const HELP = `
Half of the nodes are masters, and the others their replicas. One slot gets a
new owner; its keys are not simulated. Later, that master loses its power.
With much loss, its silence can begin earlier.

Examples:
  hearsay sim redis
  hearsay sim redis --nodes 30 --timeout 5s --chart failover.svg`;

export function registerRedis(sim: Command): void {
  const command = sim
    .command('redis')
    .description('measure a failover and a moved slot in Redis Cluster')
    .option(
      '--timeout <time>',
      'cluster-node-timeout, in ms or as 5s',
      parseMilliseconds,
      REDIS_CLUSTER_DEFAULTS.nodeTimeoutMs,
    )
    .addHelpText('after', HELP);
  answerWith(command, {
    nodes: [6, 6, 200],
    runs: 21,
    variants: ({ timeout }: RedisFlags) =>
      timeout >= 500 && timeout <= 120_000
        ? [{ timeoutMs: timeout }]
        : exitWithUsageError(command, '--timeout', 'give a time from 500ms to 2min'),
    costMs: ({ nodes }) => 50 + 0.5 * nodes ** 2,
    run: (options) => [measureRedis(options)],
    answer,
  });
}

function answer(rows: readonly RedisTimes[], flags: RedisFlags): SubjectAnswer {
  const texts = TEXTS[flags.lang];
  const text = (ms: number | null): string =>
    ms === null || ms === Infinity
      ? texts.never
      : SIM_TEXTS[flags.lang].seconds((ms / 1000).toFixed(2));
  const steps = REDIS_STEPS.map((step) => {
    const times = rows.map((row) => row[step]);
    return {
      row: texts.steps[step],
      ms: medianOf(times),
      worstMs: Math.max(...times.map((ms) => ms ?? Infinity)),
    };
  });
  return {
    title: texts.title,
    caption: texts.caption(flags),
    table: steps.map(({ row, ms, worstMs }) => ({
      [texts.step]: row,
      [texts.median]: text(ms),
      [texts.worst]: text(worstMs),
    })),
    summary: texts.summary(text(steps.at(-1)!.ms), text(steps[0]!.ms)),
    spec: barRows(
      steps.map(({ row, ms }) => ({ row, value: ms && ms / 1000, text: text(ms) })),
      texts.seconds,
    ),
  };
}

const en = {
  title: 'Redis Cluster: how long does a failover take?',
  caption: ({ nodes, runs, timeout }: RedisFlags): string =>
    `Redis Cluster with ${nodes} nodes and cluster-node-timeout ${timeout}. Runs: ${runs}. ` +
    'PFAIL is the suspicion of one node. It becomes FAIL when a majority of the masters agrees.',
  step: 'step',
  median: 'median',
  worst: 'longest',
  never: 'over 10 timeouts',
  seconds: 'seconds',
  steps: {
    slotKnownMs: 'moved slot: all know',
    suspectedMs: 'failover: first PFAIL',
    failedMs: 'failover: FAIL by majority',
    promotedMs: 'failover: replica elected',
    replicaKnownMs: 'failover: all know',
  },
  summary: (failover: string, slot: string): string =>
    `Until all nodes name the new owner, a failover takes ${failover}, and a moved slot ${slot}.`,
};

const zh: typeof en = {
  title: 'Redis Cluster：故障转移需要多久？',
  caption: ({ nodes, runs, timeout }) =>
    `Redis Cluster，${nodes} 个节点，cluster-node-timeout ${timeout}。运行 ${runs} 次。` +
    'PFAIL 是单个节点的怀疑；多数主节点同意后，它变为 FAIL。',
  step: '步骤',
  median: '中位数',
  worst: '最长',
  never: '10 倍超时以上',
  seconds: '秒',
  steps: {
    slotKnownMs: '迁移槽：全部得知',
    suspectedMs: '故障转移：首次 PFAIL',
    failedMs: '故障转移：多数判定 FAIL',
    promotedMs: '故障转移：副本当选',
    replicaKnownMs: '故障转移：全部得知',
  },
  summary: (failover, slot) =>
    `直到所有节点指向新的主节点，故障转移需要 ${failover}，迁移槽需要 ${slot}。`,
};

const TEXTS = { en, zh };
