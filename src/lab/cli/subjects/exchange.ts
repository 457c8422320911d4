import type { Command } from 'commander';
import { groupBy } from '../../../core/group-by.ts';
import { mean } from '../../statistics.ts';
import { exchangeRounds, type ExchangeRound } from '../../subjects/exchange.ts';
import { rounded } from '../text/results.ts';
import { answerWith, medianOf, namedLines } from './subject-command.ts';
import type { SubjectAnswer, SubjectFlags } from './subject-command.ts';

const HELP = `
In each round, each node starts one exchange with a random other node:
  push       entries ->
  pull       versions ->   <- missing entries
  push-pull  versions ->   <- missing entries, wishes   wished entries ->

Examples:
  hearsay sim exchange
  hearsay sim exchange --nodes 300 --loss 20% --chart modes.svg`;

export function registerExchange(sim: Command): void {
  const command = sim
    .command('exchange')
    .description('compare push, pull and push-pull: rounds, messages, bytes')
    .addHelpText('after', HELP);
  answerWith(command, {
    nodes: [2, 100, 500],
    runs: 11,
    variants: () => (['push', 'pull', 'push-pull'] as const).map((mode) => ({ mode })),
    costMs: ({ nodes }) => 0.002 * nodes ** 2,
    run: exchangeRounds,
    answer,
  });
}

function answer(rows: readonly ExchangeRound[], flags: SubjectFlags): SubjectAnswer {
  const texts = TEXTS[flags.lang];
  const modes = Array.from(
    groupBy(rows, ({ mode }) => mode),
    ([mode, all]) => {
      const runs = [...groupBy(all, ({ seed }) => seed).values()];
      const ends = runs.map((run) => run.at(-1)!);
      // An entry counts once for each round in which a node lacks it.
      const times = runs.map((run) => run.reduce((sum, { known }) => sum + 1 - known, 0));
      const isDone = ends.every(({ known }) => known === 1);
      const rounds = `${isDone ? '' : '> '}${mean(times).toFixed(1)}`;
      return { mode, runs, ends, rounds };
    },
  );
  const table = modes.map(({ mode, ends, rounds }) => ({
    [texts.mode]: mode,
    [texts.exchange]: Math.max(...ends.map(({ exchangeMessages }) => exchangeMessages)),
    [texts.rounds]: rounds,
    [texts.messages]: rounded(medianOf(ends.map(({ messages }) => messages))),
    [texts.bytes]: rounded(medianOf(ends.map(({ bytes }) => bytes / 1000))),
  }));
  const last = rows.reduce((most, { round }) => Math.max(most, round), 0);
  const points = modes.flatMap(({ mode: name, runs }) =>
    Array.from({ length: last + 1 }, (_, x) => ({
      name,
      x,
      y: 100 * medianOf(runs.map((run) => run[x]?.known ?? 1))!,
    })),
  );
  return {
    title: texts.title,
    caption: texts.caption(flags),
    table,
    summary: texts.summary(modes.map(({ rounds }) => rounds)),
    spec: namedLines(points, {
      x: { title: texts.rounds, axis: { tickMinStep: 1 } },
      y: { title: texts.known },
    }),
  };
}

const en = {
  title: 'Push, pull or push-pull?',
  caption: ({ nodes, runs }: SubjectFlags): string =>
    `Each of ${nodes} nodes starts with one entry of 100 bytes. ` +
    'In a round, it sends its entries to one other (push), asks for new ones (pull), or both. ' +
    `Rounds are those of an average entry; costs count until the slowest has arrived. ` +
    `Runs: ${runs}.`,
  mode: 'mode',
  exchange: 'messages per exchange',
  rounds: 'rounds',
  messages: 'messages per node',
  bytes: 'kB per node',
  known: 'entries that all nodes have, %',
  summary: ([push, pull, both]: readonly string[]): string =>
    `On average, an entry reaches all nodes after ${push} rounds with push, ${pull} with pull, ` +
    `and ${both} with push-pull.`,
};

const zh: typeof en = {
  title: '推、拉，还是推拉？',
  caption: ({ nodes, runs }) =>
    `${nodes} 个节点，起初各有一条 100 字节的数据。` +
    '每一轮，节点把数据发给另一个节点（推，push）、向它索取（拉，pull），或两者都做。' +
    `轮数为各条数据的平均值；开销计至最慢的一条到达。运行 ${runs} 次。`,
  mode: '模式',
  exchange: '每次交换的消息数',
  rounds: '轮数',
  messages: '每节点消息数',
  bytes: '每节点 kB',
  known: '已到达所有节点的数据，%',
  summary: ([push, pull, both]) =>
    `一条数据到达所有节点，平均而言：推需要 ${push} 轮，拉需要 ${pull} 轮，推拉需要 ${both} 轮。`,
};

const TEXTS = { en, zh };
