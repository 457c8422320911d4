import { load } from '../../experiments/load.ts';
import { isCpuMeasure } from '../../runner/experiment.ts';
import type { ViewOf } from '../runner/view.ts';
import { changesOf } from '../text/finding.ts';
import { listed } from '../text/finding-texts.ts';
import { sentences } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';

const ANSWERS = {
  en: (sizes: readonly number[], isBytes: boolean, changes: readonly string[]) =>
    `From ${sizes.join(' to ')} nodes, a node's ${isBytes ? 'bytes' : 'messages'} per second ` +
    `go ${listed(changes)}.`,
  zh: (sizes: readonly number[], isBytes: boolean, changes: readonly string[]) =>
    `节点数从 ${sizes.join(' 增加到 ')} 时，每个节点每秒发送的${isBytes ? '字节' : '消息'}数：` +
    `${changes.join('，')}。`,
};

export const view: ViewOf<typeof load> = {
  experiment: load,
  description: "a node's traffic as the cluster grows",
  help: `
All nodes know each other, and nothing fails. hearsay and Serf use SWIM, which
probes one member at a time, and sync their lists less often in larger clusters.
The heartbeat protocol sends whole tables. After a 30 s warm-up, each run counts
the traffic of 30 s or one full sync interval, whichever is longer.

Examples:
  hearsay sim load --chart load.svg
  hearsay sim load --design hearsay,serf --nodes 10,100,1000 --runs 1`,
  answer: {
    across: ['design', 'nodes'],
    isForAnyMeasure: true,
    text({ meansOf, measure: { digits, key } }, lang) {
      if (isCpuMeasure(key)) return undefined;
      const texts = SIM_TEXTS[lang];
      const rows = meansOf(key)
        .map((one) => ({ ...one, x: Number(one.settings['nodes']) }))
        .toSorted((a, b) => a.x - b.x);
      const sizes = [rows[0]!.x, rows.at(-1)!.x];
      if (sizes[0] === sizes[1]) return undefined;
      const series = Array.from(
        Map.groupBy(rows, ({ settings }) => texts.system(String(settings['design']))),
        ([name, points]) => ({ name, points }),
      );
      const { caveat, changes } = changesOf(series, (mean) => mean.toFixed(digits), texts);
      return sentences([ANSWERS[lang](sizes, key === 'bytesPerNodePerSecond', changes), caveat]);
    },
  },
  en: {
    question: "Does a node's load grow with the cluster?",
    about:
      'Membership traffic that an idle node sends. ' +
      'hearsay and Serf use SWIM. A large heartbeat table takes several packets.',
    labels: {
      bytesPerNodePerSecond: 'bytes/node/s',
      cpuMsPerNodePerSecond: 'CPU ms/node/s',
      messagesPerNodePerSecond: 'msgs/node/s',
    },
  },
  zh: {
    question: '节点的负载会随集群规模增长吗？',
    about:
      '空闲节点为成员协议发送的流量。hearsay 和 Serf 使用 SWIM。' +
      '较大的心跳表要分成多个包发送。',
    labels: {
      bytesPerNodePerSecond: '字节/节点/秒',
      cpuMsPerNodePerSecond: 'CPU 毫秒/节点/秒',
      messagesPerNodePerSecond: '消息/节点/秒',
    },
  },
};
