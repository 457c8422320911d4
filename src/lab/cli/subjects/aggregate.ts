import type { Command } from 'commander';
import { integerBetween } from '../../../cli/flags.ts';
import { groupBy } from '../../../core/group-by.ts';
import { pushSum, type PushSumRound } from '../../subjects/push-sum.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { answerWith, medianOf, namedLines } from './subject-command.ts';
import type { SubjectAnswer, SubjectFlags } from './subject-command.ts';

interface AggregateFlags extends SubjectFlags {
  readonly rounds: number;
}

const HELP = `
In each round, a node sends half of its sum and weight to a random other node.

Examples:
  hearsay sim aggregate
  hearsay sim aggregate --nodes 10000 --loss 20% --chart error.svg`;

export function registerAggregate(sim: Command): void {
  const command = sim
    .command('aggregate')
    .alias('push-sum')
    .description('compute a mean by push-sum: error by round, with and without loss')
    .option('--rounds <r>', 'number of rounds', integerBetween(1, 200), 40)
    .addHelpText('after', HELP);
  answerWith(command, {
    nodes: [2, 100, 100_000],
    runs: 21,
    loss: 0.05,
    variants: (flags: AggregateFlags) =>
      Array.from(new Set([0, flags.loss]), (loss) => ({ loss, rounds: flags.rounds })),
    costMs: ({ nodes, rounds }) => 0.0002 * nodes * rounds,
    run: pushSum,
    answer,
  });
}

function answer(rows: readonly PushSumRound[], flags: AggregateFlags): SubjectAnswer {
  const { nodes, rounds, runs } = flags;
  const texts = SIM_TEXTS[flags.lang];
  const groups = groupBy(rows, ({ loss, round }) => `${loss} ${round}`);
  const points = Array.from(groups.values(), (same) => ({
    name: texts.converge.chart.lost(texts.percent(same[0]!.loss)),
    x: same[0]!.round,
    y: 100 * medianOf(same.map(({ error }) => error))!,
  }));
  const text = ({ y }: { y: number }): string => `${Number(y.toPrecision(2))} %`;
  const shown = points.filter(({ x }) => x % Math.ceil(rounds / 8) === 0 || x === rounds);
  const table = Array.from(
    groupBy(shown, ({ x }) => x),
    ([round, same]) => ({
      [texts.columns.rounds]: round,
      ...Object.fromEntries(same.map((point) => [point.name, text(point)])),
    }),
  );
  const [whole, lossy] = points.filter(({ x }) => x === rounds).map(text);
  const axes = {
    x: { title: texts.columns.rounds, axis: { tickMinStep: 1 } },
    y: { title: texts.aggregate.error, scale: { type: 'log' } },
  };
  return {
    title: texts.aggregate.question,
    caption: texts.aggregate.caption(nodes, runs),
    table,
    summary: texts.aggregate.summary(rounds, whole!, lossy),
    // A logarithmic axis has no place for 0.
    spec: namedLines(
      points.filter(({ y }) => y > 0),
      axes,
    ),
  };
}
