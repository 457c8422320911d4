import { load } from '../../experiments/load.ts';
import type { ViewOf } from '../runner/view.ts';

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
  en: {
    question: "Does a node's load grow with the cluster?",
    about: 'Membership traffic that an idle node sends, over 30 s after a 10 s warm-up.',
    labels: { bytesPerNodePerSecond: 'bytes/node/s', messagesPerNodePerSecond: 'msgs/node/s' },
  },
  zh: {
    question: '节点的负载会随集群规模增长吗？',
    about: '空闲节点为成员协议发送的流量：预热 10 秒，再观察 30 秒。',
    labels: { bytesPerNodePerSecond: '字节/节点/秒', messagesPerNodePerSecond: '消息/节点/秒' },
  },
};
