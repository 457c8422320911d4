import { exchange } from '../../experiments/exchange.ts';
import type { ViewOf } from '../runner/view.ts';
import { listed } from '../text/finding-texts.ts';
import { sentences } from '../text/results.ts';

const ANSWERS = {
  en: {
    mode: (mode: string, rounds: string, kB: number) =>
      `${rounds} rounds with ${mode} (${kB} kB/node)`,
    finished: (modes: readonly string[]) => `An entry reaches all nodes in ${listed(modes)}.`,
    unfinished: (modes: readonly string[]) => `Some runs of ${listed(modes)} didn't finish.`,
  },
  zh: {
    mode: (mode: string, rounds: string, kB: number) =>
      `${mode} 需要 ${rounds} 轮（每节点 ${kB} kB）`,
    finished: (modes: readonly string[]) => `一条数据到达所有节点：${modes.join('，')}。`,
    unfinished: (modes: readonly string[]) => `${modes.join('、')} 有未完成的运行。`,
  },
};

export const view: ViewOf<typeof exchange> = {
  experiment: exchange,
  description: 'push, pull and push-pull: rounds, messages and bytes',
  help: `
In each round, each node starts an exchange with --fanout random peers:
  push       entries ->
  pull       versions ->   <- missing entries
  push-pull  versions ->   <- missing entries, requests   requested entries ->

Examples:
  hearsay sim exchange
  hearsay sim exchange --nodes 300 --loss 20% --chart modes.svg`,
  curve: { percents: (rounds) => rounds.map(({ known }) => 100 * known) },
  answer: {
    across: ['mode'],
    text({ meansOf }, lang) {
      const texts = ANSWERS[lang];
      const bytes = meansOf('bytes');
      const modes = meansOf('rounds').map(({ found, mean, runs, settings }, i) => ({
        mode: String(settings['mode']),
        rounds: mean,
        kB: Number((bytes[i]!.mean / 1000).toPrecision(2)),
        isFinished: found === runs,
      }));
      if (modes.length < 2) return undefined;
      const finished = modes
        .filter(({ isFinished }) => isFinished)
        .toSorted((a, b) => a.rounds - b.rounds)
        .map(({ kB, mode, rounds }) => texts.mode(mode, rounds.toFixed(1), kB));
      const unfinished = modes.flatMap(({ isFinished, mode }) => (isFinished ? [] : mode));
      return sentences([
        ...(finished.length > 0 ? [texts.finished(finished)] : []),
        ...(unfinished.length > 0 ? [texts.unfinished(unfinished)] : []),
      ]);
    },
  },
  en: {
    question: 'Push, pull or push-pull?',
    about:
      'Each node starts with one 100-byte entry. "rounds" is how long an average entry takes to ' +
      'reach all nodes (a dash if any takes over 200). Costs add up until the last one arrives.',
    labels: {
      exchangeMessages: 'msgs/exchange',
      messages: 'msgs/node',
      bytes: 'bytes/node',
      curve: 'entries that all nodes have, %',
    },
  },
  zh: {
    question: '推、拉，还是推拉？',
    about:
      '每个节点起初有一条 100 字节的数据。轮数是一条数据到达所有节点的平均值' +
      '（短横线：有的超过 200 轮）；开销计至最慢的一条到达。',
    labels: {
      exchangeMessages: '消息/交换',
      messages: '消息/节点',
      bytes: '字节/节点',
      curve: '已到达所有节点的数据，%',
    },
  },
};
