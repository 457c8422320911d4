import type { ViewOf } from '../runner/view.ts';
import { detect } from '../../experiments/detect.ts';
import { isOwn } from '../../runner/common-settings.ts';
import { avoidsSuspects } from '../../sweep/system-results.ts';
import { detectReasons } from '../text/reasons.ts';
import { SIM_TEXTS } from '../text/texts.ts';

const OWN_COUNTS = {
  en:
    'For a custom protocol, a false positive counts once for each node that believes it. ' +
    'To compare it with a built-in one, use --measure falseSuspicionViews.',
  zh:
    '对于自定义协议，每个相信误报的节点都单独计数。' +
    '与内置协议比较时，请用 --measure falseSuspicionViews。',
};

const AKKA = {
  en:
    'Akka stops using a node once it is unreachable, long before it is dead; hearsay sim compare ' +
    'shows that time. Its split brain resolver, which is off by default, is on here.',
  zh:
    '节点一旦不可达，Akka 就不再使用它，远早于判定失效；hearsay sim compare 给出这个时间。' +
    '这里启用了 Akka 默认关闭的脑裂解决器。',
};

const WITHOUT_CRASH = {
  en: 'How often is a healthy node suspected?',
  zh: '健康的节点多久会被误怀疑一次？',
};

export const view: ViewOf<typeof detect> = {
  experiment: detect,
  description: 'time to detect a crash, and false positives',
  help: `
All nodes know each other at the start. Times are in ms after the crash.
A node that already lists the victim as dead counts as knowing of the crash.

A run starts 30 s before the crash, and ends 30 s after all nodes know, or at
the time limit. Each false suspicion or death in that time counts once. Compare
their rates per node-hour, because runs differ in length. The "believed" rows
count each node that accepted them, as do all rows for a custom protocol.

Traffic is what a node sends in the 30 s before the crash. Bytes include each
message's 40-byte envelope, but no IP, UDP or TCP headers.

Examples:
  hearsay sim detect --design hearsay --nodes 100,1000,10000
  hearsay sim detect --design hearsay,serf --power-off --loss 0..30% --runs 20
  hearsay sim detect --loss 0..30% --suspect-after 1s..5s --chart trade-off.svg
  hearsay sim detect --nodes 20 --crash 0 --until 10min --latency 200ms`,
  variant: ({ given }) =>
    given.crash?.join() === '0'
      ? {
          en: { ...view.en, question: WITHOUT_CRASH.en },
          zh: { ...view.zh, question: WITHOUT_CRASH.zh },
        }
      : undefined,
  compared: ({ given }) => [
    ...(given.crash?.join() === '0' ? [] : ['allDeadMs']),
    'falseSuspicionsPerNodeHour',
    'falseDeathsPerNodeHour',
    'observedMs',
    'bytesPerNodePerSecond',
  ],
  tradeOff: ['allDeadMs', 'falseSuspicionsPerNodeHour', 'falseDeathsPerNodeHour'],
  unwrap: 'without-runs',
  notes({ given, runs }, lang) {
    const results = runs.map(({ result }) => result);
    const groups = Map.groupBy(results, ({ crash, design, nodes }) =>
      [crash, design, nodes].join(),
    );
    const reasons = Array.from(groups.values(), (same) => detectReasons(same, SIM_TEXTS[lang]));
    return [!given.design && SIM_TEXTS[lang].textbookProtocol, ...new Set(reasons)];
  },
  caveats: ({ runs }, lang) => [
    runs.some(({ settings }) => isOwn(settings.design)) && OWN_COUNTS[lang],
    runs.some(({ settings }) => avoidsSuspects(settings.design)) && AKKA[lang],
  ],
  en: {
    question: 'How soon is a crash detected?',
    about:
      'Times are measured from the crash, and traffic is measured before it. ' +
      'A suspicion or death is false if the node was healthy.',
    labels: {
      crash: 'crashes',
      powerOff: 'power off',
      firstSuspectedMs: 'first suspicion, ms',
      firstDeadMs: 'first declared dead, ms',
      allDeadMs: 'listed as dead by all, ms',
      falseSuspicions: 'false suspicions',
      falseSuspicionViews: 'false suspicions believed',
      falseDeaths: 'false deaths',
      falseDeathViews: 'false deaths believed',
      messagesPerNodePerSecond: 'messages/node/s',
      bytesPerNodePerSecond: 'bytes/node/s',
      cpuMsPerNodePerSecond: 'CPU ms/node/s',
      observedMs: 'observed, ms',
      falseSuspicionsPerNodeHour: 'false suspicions / node-h',
      falseDeathsPerNodeHour: 'false deaths / node-h',
      latency: 'latency (ms)',
      until: 'limit (ms)',
      maxRounds: 'limit (rounds)',
    },
  },
  zh: {
    question: '崩溃多久后被得知？',
    about: '时间从崩溃时算起，流量是崩溃之前的。误怀疑和误判指的是把健康节点当成故障节点。',
    labels: {
      crash: '崩溃节点数',
      powerOff: '断电',
      firstSuspectedMs: '首次被怀疑 (ms)',
      firstDeadMs: '首次被判定失效 (ms)',
      allDeadMs: '所有节点得知失效 (ms)',
      falseSuspicions: '误怀疑次数',
      falseSuspicionViews: '相信误怀疑的节点数',
      falseDeaths: '误判失效次数',
      falseDeathViews: '相信误判的节点数',
      messagesPerNodePerSecond: '消息/节点/秒',
      bytesPerNodePerSecond: '字节/节点/秒',
      cpuMsPerNodePerSecond: 'CPU 毫秒/节点/秒',
      observedMs: '观测时长 (ms)',
      falseSuspicionsPerNodeHour: '每节点每小时误怀疑次数',
      falseDeathsPerNodeHour: '每节点每小时误判次数',
      latency: '延迟 (ms)',
      until: '时限 (ms)',
      maxRounds: '轮数上限',
    },
  },
};
