/** The tour: each step is a run, with two sentences. */
import { completeSettings, type PlaygroundSettings } from '../../src/lab/playground/settings.ts';
import { firstHalf, type Click } from '../../src/lab/playground/clicks.ts';
import type { Language } from '../shared/language.ts';

export interface TourStep {
  readonly settings: PlaygroundSettings;
  readonly clicks: readonly Click[];
  readonly speed: number;
  readonly texts: Readonly<Record<Language, { readonly title: string; readonly text: string }>>;
}

const news = completeSettings({ nodes: 100, loss: 0 });
const members = completeSettings({ question: 'members', nodes: 30, loss: 0 });
/** The node that fails. */
const nodes = [7];

export const TOUR: readonly TourStep[] = [
  {
    settings: news,
    clicks: [],
    speed: 0.25,
    texts: {
      en: {
        title: 'Spreading',
        text:
          'One node has news, and sends it to three random others in each round. They do the ' +
          'same, so the number of nodes that know grows like an infection.',
      },
      zh: {
        title: '传播',
        text:
          '一个节点有一条新消息，每轮把它发给三个随机节点。收到的节点也这样做，' +
          '所以知道消息的节点数像传染病一样增长。',
      },
    },
  },
  {
    settings: { ...news, loss: 0.4 },
    clicks: [],
    speed: 0.25,
    texts: {
      en: {
        title: 'Loss',
        text:
          'Now the network loses 4 of 10 packets. Nobody repeats a lost packet, but several ' +
          'nodes send the news to each one, so all know only a little later.',
      },
      zh: {
        title: '丢包',
        text:
          '现在网络丢失 40% 的数据包。没有节点重发丢失的包，但每个节点会从多个节点收到消息，' +
          '所以只是稍晚一点全部知道。',
      },
    },
  },
  {
    settings: members,
    clicks: [{ type: 'crash', nodes, atMs: 1000 }],
    speed: 0.5,
    texts: {
      en: {
        title: 'Failure',
        text:
          'Each node pings a random other one every second. The node with the cross crashed: ' +
          'a few notice that it does not reply, and gossip tells all others.',
      },
      zh: {
        title: '故障',
        text:
          '每个节点每秒探测一个随机节点。带叉的节点崩溃了：' +
          '少数节点发现它没有回应，并通过 gossip 通知所有其他节点。',
      },
    },
  },
  {
    settings: members,
    clicks: [
      { type: 'pause', nodes, atMs: 1000 },
      { type: 'resume', nodes, atMs: 4500 },
    ],
    speed: 0.5,
    texts: {
      en: {
        title: 'Suspicion and refutation',
        text:
          'This node is only paused, so the others suspect it first and wait. When it runs ' +
          'again, it learns of the suspicion and refutes it in time.',
      },
      zh: {
        title: '怀疑与反驳',
        text: '这个节点只是暂停，所以其他节点先怀疑它并等待。它恢复运行后得知被怀疑，并及时反驳。',
      },
    },
  },
  {
    settings: members,
    clicks: [
      { type: 'partition', nodes: firstHalf(members.nodes), atMs: 1000 },
      { type: 'heal', atMs: 15_000 },
    ],
    speed: 2,
    texts: {
      en: {
        title: 'Partition and heal',
        text:
          'The network is cut in the middle, and each half lists the other as dead. After ' +
          '15 s the cut ends: the halves find each other again without help.',
      },
      zh: {
        title: '网络分区与恢复',
        text:
          '网络从中间断开，每一半都判定另一半死亡。' +
          '15 秒后网络恢复：两半无需帮助就重新找到对方。',
      },
    },
  },
];
