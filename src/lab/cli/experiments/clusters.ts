import { clusters } from '../../experiments/clusters.ts';
import type { ViewOf } from '../runner/view.ts';

export const view: ViewOf<typeof clusters> = {
  experiment: clusters,
  description: 'one large cluster versus several small ones: traffic and memory',
  help: `
The nodes are split into independent hearsay clusters of equal size. Memory is
the state size, as counted by tuning.dataBytesMax. To see how other systems'
traffic scales, run hearsay sim compare.

Examples:
  hearsay sim clusters
  hearsay sim clusters --nodes 500 --clusters 1,5 --chart traffic.svg`,
  en: {
    question: 'One cluster or several?',
    about:
      'Costs are per node. While writing, each node sets a 100-byte key every 10 s. ' +
      'With up to 32 members, each gets one copy of a write. Above that, gossip sends several.',
    labels: {
      writingBytesPerSecond: 'writing, bytes/s',
      idleBytesPerSecond: 'idle, bytes/s',
      stateBytes: 'state, bytes',
    },
  },
  zh: {
    question: '一个集群，还是多个？',
    about:
      '表中是每个节点的开销。写入：每个节点每 10 秒写一个 100 字节的键。' +
      '不超过 32 个成员时，每个成员只收到一份；更多时，gossip 会发送多份。',
    labels: {
      clusters: '集群数',
      members: '成员数',
      writingBytesPerSecond: '写入，字节/秒',
      idleBytesPerSecond: '空闲，字节/秒',
      stateBytes: '状态，字节',
    },
  },
};
