import { exchange } from '../../experiments/exchange.ts';
import type { ViewOf } from '../runner/view.ts';
import { mean } from '../../basics/statistics.ts';
import { bySetting } from '../../runner/experiment.ts';
import { listed } from '../text/finding-texts.ts';

const ANSWERS = {
  en: {
    mode: (mode: string, rounds: string, kB: number) => `${rounds} rounds with ${mode} (${kB} kB)`,
    all: (modes: readonly string[]) =>
      `An entry reaches all nodes in ${listed(modes)}. Sizes are what each node sends.`,
  },
  zh: {
    mode: (mode: string, rounds: string, kB: number) => `${mode} 需要 ${rounds} 轮（${kB} kB）`,
    all: (modes: readonly string[]) =>
      `一条数据到达所有节点：${modes.join('，')}。括号内为每个节点的发送量。`,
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
  summary({ runs, varied }, lang) {
    const isFinished = runs.every(({ result }) => result.at(-1)!.known === 1);
    if (varied.join() !== 'mode' || !isFinished) return undefined;
    const modes = bySetting(runs).map((same) => {
      const samples = same.flatMap(({ result }) => exchange.samples!(result));
      const meanOf = (key: string): number => mean(samples.map((one) => Number(one[key])));
      const kB = Number((meanOf('bytes') / 1000).toPrecision(2));
      return { mode: same[0]!.settings.mode, rounds: meanOf('rounds'), kB };
    });
    const texts = ANSWERS[lang];
    modes.sort((a, b) => a.rounds - b.rounds);
    return texts.all(modes.map(({ kB, mode, rounds }) => texts.mode(mode, rounds.toFixed(1), kB)));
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
