import { deviation, mean } from '../../statistics.ts';
import { groupBy } from '../../group-by.ts';
import type { ConvergeResult } from '../../membership/converge.ts';
import type { Row } from '../../../core/table.ts';
import { convergeSummary } from './converge-summary.ts';
import { sparkline } from '../../../cli/text/sparkline.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, numberText, wrapped } from './results.ts';

/** One table for each loss rate: rounds by number of nodes and fanout. Shows a single mode. */
export function convergeTableText(results: readonly ConvergeResult[], texts: SimTexts): string {
  const { converge } = texts;
  const mode = results[0]!.mode!;
  const shown = results.filter((result) => result.mode === mode);
  const runs = new Set(shown.map(({ seed }) => seed)).size;
  const tables = Array.from(
    groupBy(shown, ({ loss }) => loss),
    ([loss, group]) =>
      `${converge.loss(texts.percent(loss))}\n\n${alignedTable(rowsOf(group, texts))}\n`,
  );
  return [
    `${wrapped(converge.textbook(mode))}\n`,
    ...tables,
    ...(runs > 1 ? [wrapped(converge.spread(runs))] : []),
    wrapped(convergeSummary(results, texts)),
    wrapped(converge.hint),
  ].join('');
}

function rowsOf(results: readonly ConvergeResult[], { columns, converge }: SimTexts): Row[] {
  const sizes = groupBy(results, ({ nodes }) => nodes);
  const rows = Array.from(sizes, ([nodes, sameSize]) => ({
    [columns.nodes]: nodes,
    ...Object.fromEntries(
      Array.from(
        groupBy(sameSize, ({ fanout }) => fanout),
        ([fanout, runs]) => [converge.fanout(fanout), cellOf(runs)],
      ),
    ),
  }));
  return [...rows, { [columns.nodes]: '', ...curvesOf(results, converge.fanout) }];
}

/** Rounds by number of nodes as bars, with the same scale for each fanout. */
function curvesOf(results: readonly ConvergeResult[], nameOf: (fanout: number) => string): Row {
  const curves = Array.from(
    groupBy(results, ({ fanout }) => fanout),
    ([fanout, sameFanout]) => {
      const sizes = groupBy(sameFanout, ({ nodes }) => nodes);
      const means = Array.from(sizes.values(), (runs) => mean(runs.map((run) => run.rounds ?? 0)));
      return [nameOf(fanout), means] as const;
    },
  );
  const most = Math.max(...curves.flatMap(([, means]) => means));
  return Object.fromEntries(curves.map(([name, means]) => [name, sparkline(means, most)]));
}

function cellOf(runs: readonly ConvergeResult[]): string | null {
  if (runs.some(({ converged }) => !converged)) return null;
  const rounds = runs.map((run) => run.rounds!);
  const text = numberText(mean(rounds), 1);
  return runs.length > 1 ? `${text} ± ${numberText(deviation(rounds), 1)}` : text;
}
