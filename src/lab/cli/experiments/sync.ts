import { sync } from '../../experiments/sync.ts';
import type { ViewOf } from '../runner/view.ts';
import { counted } from '../../../cli/text/quantities.ts';
import { cheapestFrom, sweepSync } from '../../studies/state/sync-sweep.ts';

/** With more entries, the comparison by number of differences takes minutes. */
const SWEEP_FACTS_MAX = 20_000;
/** Strategies that hearsay could use. The others imitate other systems. */
const OWN_STRATEGIES = ['rateless', 'three-way', 'digest', 'checksum', 'full'] as const;

const en = {
  question: 'What does it cost two nodes to find their differences?',
  about:
    '"entry bytes" are the missing entries, and "bytes" is everything else. "trips" are round ' +
    'trips. Only push-pull gives both sides all entries. --help explains the strategies.',
  labels: { factBytes: 'entry bytes', roundTrips: 'trips', cpuMs: 'cpu ms' } as Record<
    string,
    string
  >,
  answer: (strategies: readonly string[], bytes: string, fullBytes: string | undefined) =>
    `The cheapest is ${strategies.join(' or ')} at ${bytes} bytes, ` +
    'not counting the missing entries' +
    (fullBytes === undefined ? '.' : `; sending everything takes ${fullBytes} bytes.`),
  from: (strategy: string, count: number) => `${strategy} from ${counted(count, 'difference')}`,
  cheapest: (parts: readonly string[]) =>
    `Fewest bytes: ${parts.join(', ')}. ` +
    'These rough thresholds come from a few extra runs with other --differences.',
};

const zh: typeof en = {
  question: '两个节点找出彼此的差异要多少开销？',
  about:
    '“条目字节”是缺失条目本身的大小，“字节”是除此之外的全部发送量。' +
    '只有推拉模式能让两侧都得到全部条目。各策略的说明见 --help。',
  labels: {
    facts: '条目数',
    differences: '差异数',
    owners: '所属节点数',
    strategy: '策略',
    bytes: '字节',
    factBytes: '条目字节',
    messages: '消息',
    roundTrips: '往返',
    symbols: '符号',
    cpuMs: 'CPU 毫秒',
  },
  answer: (strategies, bytes, fullBytes) =>
    `找出差异最省的是 ${strategies.join('、')}：${bytes} 字节（不含缺失的条目本身）` +
    (fullBytes === undefined ? '。' : `；发送全部条目需要 ${fullBytes} 字节。`),
  from: (strategy, count) => `从 ${count} 起为 ${strategy}`,
  cheapest: (parts) =>
    `按差异数，字节最少的策略：${parts.join('，')}。这些界限只是粗略值，来自另外几次不同 --differences 的运行。`,
};

export const view: ViewOf<typeof sync> = {
  experiment: sync,
  description: 'cost of synchronizing two nodes, by strategy',
  help: `
"bytes" counts both directions, excluding the first copy of each missing entry
("entry bytes"). An entry is 100 B, and each packet or 64 kB of a stream adds
40 B. "memberlist" and "chitchat" use those systems' message sizes. "trips" are
round trips. Only push-pull updates both sides; with push or pull, one side
learns nothing.

  full       sends all entries
  checksum   sends all entries if a checksum differs
  digest     sends each owner's latest version, then any newer entries
  three-way  the same, but replies only with versions it lacks (Cassandra)
  rateless   sends coded "symbols" until the differences are found (hearsay)

Examples:
  hearsay sim sync                                   all strategies side by side
  hearsay sim sync --differences 1000 --owners 10000
  hearsay sim sync --strategy rateless --differences 1000 --free-trips --json`,
  en,
  zh,
  unwrap: 'without-runs',
  answer: {
    across: ['strategy'],
    text({ meansOf }, lang) {
      const costs = new Map(
        meansOf('bytes').map(({ mean, settings }) => [`${settings['strategy']}`, Math.round(mean)]),
      );
      if (costs.size < 2) return undefined;
      const least = Math.min(...costs.values());
      const best = [...costs.keys()].filter((strategy) => costs.get(strategy) === least);
      const full = best.includes('full') ? undefined : costs.get('full');
      return { en, zh }[lang].answer(best, least.toLocaleString('en'), full?.toLocaleString('en'));
    },
  },
  notes({ given, runs, varied }, lang) {
    const load = { ...runs[0]!.settings, seed: runs[0]!.seed };
    if (load.strategy !== 'all' || given.mode || varied[0] || load.facts > SWEEP_FACTS_MAX)
      return [];
    const { cheapest, from } = { en, zh }[lang];
    const asked = sweepSync(load, OWN_STRATEGIES, [load.differences]);
    const changes = cheapestFrom([...sweepSync(load, OWN_STRATEGIES), ...asked]);
    return [cheapest(changes.map(({ differences, strategy }) => from(strategy, differences)))];
  },
};
