import { redis } from '../../experiments/redis.ts';
import type { ViewOf } from '../runner/view.ts';
import { counted } from '../../../cli/text/quantities.ts';
import { sentences } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';

const ANSWERS = {
  en: {
    time: (duration: string, count: number) =>
      `All nodes see the failover after ${duration} if ${counted(count, 'master')} ` +
      `${count === 1 ? 'fails' : 'fail'}.`,
    stuck:
      'If half of the masters or more fail, the rest lack a majority, so there is no failover.',
  },
  zh: {
    time: (duration: string, count: number) =>
      `${count} 个主节点故障时，所有节点在 ${duration}后得知故障转移。`,
    stuck: '半数或更多主节点故障时，其余主节点不足多数，因此不会发生故障转移。',
  },
};

/** Explains the failovers that can't happen, beside the times of the others. */
const answer: NonNullable<ViewOf<typeof redis>['answer']> = {
  across: ['failedMasters'],
  text({ meansOf, runs }, lang) {
    const { stuck, time } = ANSWERS[lang];
    const hopeless = runs.filter(({ settings }) => lacksMajority(settings));
    if (hopeless.some(({ result }) => result.promotedMs !== null)) return undefined;
    const times = meansOf('replicaKnownMs')
      .filter((one) => one.found === one.runs)
      .map(({ mean, settings }) =>
        time(SIM_TEXTS[lang].duration(mean), Number(settings['failedMasters'] ?? 1)),
      );
    return sentences([...times, hopeless.length > 0 ? stuck : '']) || undefined;
  },
};

export const view: ViewOf<typeof redis> = {
  experiment: redis,
  description: 'failover and slot move times in Redis Cluster',
  help: `
Half the nodes are masters and the rest are their replicas. One slot moves to a
new owner (keys aren't simulated), and that master later loses power. Under
heavy loss, it may appear unresponsive before then.

Examples:
  hearsay sim redis
  hearsay sim redis --failed-masters 1,2
  hearsay sim redis --nodes 30 --timeout 5s --chart failover.svg`,
  compared: ({ given }) => [
    'replicaKnownMs',
    ...(given.failedMasters ? ['suspectedMs', 'failedMs'] : ['slotKnownMs']),
  ],
  variant: ({ runs }) =>
    runs.some(({ settings }) => lacksMajority(settings)) ? { answer } : undefined,
  en: {
    question: 'Redis Cluster: how long does a failover take?',
    about:
      'PFAIL is a local suspicion. It becomes FAIL when a majority of the masters agrees. ' +
      'A dash means it took longer than 10 timeouts.',
    labels: {
      failedMasters: 'failed masters',
      timeout: 'timeout (ms)',
      slotKnownMs: 'slot move known to all, ms',
      suspectedMs: 'first PFAIL, ms',
      failedMs: 'FAIL by majority, ms',
      promotedMs: 'replica elected, ms',
      replicaKnownMs: 'failover known to all, ms',
    },
  },
  zh: {
    question: 'Redis Cluster：故障转移需要多久？',
    about: 'PFAIL 是单个节点的怀疑；多数主节点同意后，它变为 FAIL。短横线表示超过 10 倍超时。',
    labels: {
      failedMasters: '故障主节点数',
      timeout: '超时 (ms)',
      slotKnownMs: '全部得知槽迁移 (ms)',
      suspectedMs: '首次 PFAIL (ms)',
      failedMs: '多数判定 FAIL (ms)',
      promotedMs: '副本当选 (ms)',
      replicaKnownMs: '全部得知故障转移 (ms)',
    },
  },
};

/** Half of the nodes are masters. */
function lacksMajority(setting: { nodes: number; failedMasters?: number | undefined }): boolean {
  return 2 * (setting.failedMasters ?? 1) >= setting.nodes >> 1;
}
