import { groupBy } from '../../group-by.ts';
import { mean } from '../../statistics.ts';
import type { ConvergeResult } from '../../membership/converge.ts';
import type { Row } from '../../../core/table.ts';
import { convergeSummary } from './converge-summary.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, numberText, protocolHint, runLabel, runsText, wrapped } from './results.ts';

/** A table with one row for each setting, averaged over its seeds. */
export function convergeText(results: readonly ConvergeResult[], texts: SimTexts): string {
  const settings = groupBy(results, ({ fanout, nodes }) => `${nodes} ${fanout}`);
  const { design, loss, mode } = results[0]!;
  const name = mode === null ? design : `${design} (${mode})`;
  const hint = protocolHint(design, texts);
  const head = hint + texts.converge.simulated(name, texts.percent(loss));
  const rows = Array.from(settings.values(), (runs) => settingRow(runs, texts));
  const summary = wrapped(convergeSummary(results, texts));
  return `${head}\n\n${alignedTable(rows)}${runLabel(results, texts)}${summary}`;
}

function settingRow(results: readonly ConvergeResult[], texts: SimTexts): Row {
  const { columns } = texts;
  const { nodes, fanout } = results[0]!;
  const converged = results.filter((result) => result.converged);
  const rounds = converged.map((result) => result.rounds!);
  const times = converged.map((result) => result.timeMs!);
  const kilobytes = results.map((result) => result.bytesPerNode / 1000);
  return {
    [columns.nodes]: nodes,
    [columns.fanout]: fanout,
    [columns.runs]: runsText(converged.length, results.length, texts),
    [columns.rounds]: numberText(mean(rounds), 1),
    [columns.range]: rounds.length === 0 ? null : `${Math.min(...rounds)}–${Math.max(...rounds)}`,
    [columns.timeMs]: numberText(mean(times), 0),
    [columns.messagesPerNode]: numberText(
      mean(results.map(({ messagesPerNode }) => messagesPerNode)),
      1,
    ),
    [columns.kilobytesPerNode]: numberText(mean(kilobytes), 1),
  };
}
