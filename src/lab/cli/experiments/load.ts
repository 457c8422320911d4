import { load } from '../../experiments/load.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { ViewOf } from '../runner/view.ts';
import { listed } from '../text/finding-texts.ts';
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
probes one member at a time. The heartbeat protocol sends whole tables.
hearsay sim compare observes longer, so it also counts rare full syncs.

Examples:
  hearsay sim load --chart load.svg
  hearsay sim load --design hearsay --nodes 10,100,1000,10000 --runs 1`,
  answer: {
    across: ['design', 'nodes'],
    isForAnyMeasure: true,
    text({ meansOf, measure: { digits, key } }, lang) {
      const { finding, system } = SIM_TEXTS[lang];
      const rows = meansOf(key)
        .map(({ mean, settings: { design, nodes } }) => ({ design, nodes: Number(nodes), mean }))
        .toSorted((a, b) => a.nodes - b.nodes);
      const sizes = [rows[0]!.nodes, rows.at(-1)!.nodes];
      if (sizes[0] === sizes[1]) return undefined;
      const changes = Array.from(
        groupBy(rows, ({ design }) => String(design)),
        ([design, same]) =>
          finding.change(
            same[0]!.mean.toFixed(digits),
            same.at(-1)!.mean.toFixed(digits),
            system(design),
          ),
      );
      return ANSWERS[lang](sizes, key === 'bytesPerNodePerSecond', changes);
    },
  },
  en: {
    question: "Does a node's load grow with the cluster?",
    about:
      'Membership traffic that an idle node sends, over 30 s after a 10 s warm-up. ' +
      'hearsay and Serf use SWIM. A large heartbeat table takes several packets.',
    labels: { bytesPerNodePerSecond: 'bytes/node/s', messagesPerNodePerSecond: 'msgs/node/s' },
  },
  zh: {
    question: '节点的负载会随集群规模增长吗？',
    about:
      '空闲节点为成员协议发送的流量：预热 10 秒，再观察 30 秒。hearsay 和 Serf 使用 SWIM。' +
      '较大的心跳表要分成多个包发送。',
    labels: { bytesPerNodePerSecond: '字节/节点/秒', messagesPerNodePerSecond: '消息/节点/秒' },
  },
};
