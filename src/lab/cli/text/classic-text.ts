/** The table of `sim converge --classic`, with the column names that introductions use. */
import { groupBy } from '../../../core/group-by.ts';
import type { Row } from '../../../core/table.ts';
import type { ConvergeResult } from '../../membership/converge.ts';
import { mean } from '../../statistics.ts';
import { convergeSummary } from './converge-text.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, numberText, runLabel, wrapped } from './results.ts';

/** One row for each setting. Mode and loss get a column only if they vary. */
export function classicRows(results: readonly ConvergeResult[]): Row[] {
  const varied = (['mode', 'loss'] as const).filter((key) =>
    results.some((result) => result[key] !== results[0]![key]),
  );
  const settings = groupBy(results, (run) => [run.mode, run.loss, run.nodes, run.fanout].join());
  return Array.from(settings.values(), (runs) => ({
    num_agents: runs[0]!.nodes,
    gossip_fanout: runs[0]!.fanout,
    converged_rounds: numberText(mean(runs.flatMap(({ rounds }) => rounds ?? [])), 1),
    converged_time_s: numberText(mean(runs.flatMap(({ timeMs }) => timeMs ?? [])) / 1000, 2),
    max_rounds_reached: String(runs.some(({ converged }) => !converged)),
    ...Object.fromEntries(varied.map((key) => [key, runs[0]![key]])),
  }));
}

/** Removes one space before the last column, because the five names need 81 columns. */
export function narrowed(text: string): string {
  return text.replaceAll(/ ( (?:max_rounds_reached|-+|true|false))$/gm, '$1');
}

export function classicText(
  results: readonly ConvergeResult[],
  texts: SimTexts,
  peers: number | undefined,
  roundMs: number,
  headOf = ({ mode, loss }: ConvergeResult): string =>
    texts.converge.classic.head(mode!, roundMs, texts.percent(loss)),
): string {
  const { classic, start } = texts.converge;
  const tables = Array.from(
    groupBy(results, headOf),
    ([head, runs]) => `${wrapped(head)}\n${alignedTable(classicRows(runs))}`,
  );
  const notes = [start(peers), classic.columns, convergeSummary(results, texts)];
  return tables.join('\n') + runLabel(results, texts) + notes.map(wrapped).join('');
}
