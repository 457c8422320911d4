import { fabric } from '../../experiments/fabric.ts';
import type { ViewOf } from '../runner/view.ts';

/** From 10 ms to 30 s. */
const SECONDS = Array.from({ length: 71 }, (_, i) => 10 ** (i / 20 - 2));

const ANSWERS = {
  en: (push: string, pull: string, missed?: string) =>
    `Push reaches ${push} % of the peers, and ${pull} % pull the block` +
    (missed ? `; ${missed} % miss it.` : '.'),
  zh: (push: string, pull: string, missed?: string) =>
    `${push}% 的节点靠推送得到区块，${pull}% 靠拉取${missed ? `，${missed}% 未收到` : ''}。`,
};

export const view: ViewOf<typeof fabric> = {
  experiment: fabric,
  description: 'how Fabric spreads a block by push and by pull',
  help: `
A peer pushes each new block once, to a few random peers. Every 4 s, it asks one
peer for missing blocks. Fabric's default fanout is 3.

Examples:
  hearsay sim fabric
  hearsay sim fabric --nodes 100 --fanout 3 --chart blocks.svg`,
  answer: {
    across: [],
    text({ meansOf }, lang) {
      const percent = (key: string): string => meansOf(key)[0]!.mean.toFixed(1);
      const missed = percent('missed');
      return ANSWERS[lang](percent('push'), percent('pull'), Number(missed) ? missed : undefined);
    },
  },
  curve: {
    seconds: SECONDS,
    percents: (all) =>
      SECONDS.map((seconds) => {
        const arrived = all.filter(({ delayMs }) => (delayMs ?? Infinity) <= seconds * 1000);
        return (100 * arrived.length) / all.length;
      }),
  },
  en: {
    question: 'Fabric: how does a peer get a block?',
    about: 'Latencies are per-run medians. A peer counts as missed if it has no block after 2 min.',
    labels: {
      push: 'by push, %',
      pushMs: 'push, ms',
      pull: 'by pull, %',
      pullMs: 'pull, ms',
      missed: 'missed, %',
      curve: 'peers with the block, %',
    },
  },
  zh: {
    question: 'Fabric：节点如何得到区块？',
    about: '延迟取每次运行的中位数。2 分钟后仍没有区块的节点算作未收到。',
    labels: {
      push: '靠推送，%',
      pushMs: '推送，毫秒',
      pull: '靠拉取，%',
      pullMs: '拉取，毫秒',
      missed: '未收到，%',
      curve: '已有区块的节点，%',
    },
  },
};
