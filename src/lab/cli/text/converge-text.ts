import { groupBy } from '../../../core/group-by.ts';
import { mean, deviation } from '../../statistics.ts';
import type { ConvergeResult } from '../../membership/converge.ts';
import { ROUNDS_MAX } from '../../membership/converge-rounds.ts';
import type { Row } from '../../../core/table.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, numberText, protocolHint, runLabel, wrapped } from './results.ts';
import { sparkline } from './sparkline.ts';
import { isDesignPath } from '../own/design-path.ts';

/** A table for each mode and loss, with one row for each setting, averaged over its seeds. */
export function convergeText(
  results: readonly ConvergeResult[],
  texts: SimTexts,
  start: string,
): string {
  const { design } = results[0]!;
  const tables = Array.from(
    groupBy(results, ({ mode, loss }) => `${mode} ${loss}`).values(),
    (ofMode) => {
      const { mode, loss } = ofMode[0]!;
      const settings = groupBy(ofMode, ({ fanout, nodes }) => `${nodes} ${fanout}`);
      const rows = Array.from(settings.values(), (runs) => settingRow(runs, texts));
      const head = texts.converge.simulated(
        mode === null ? texts.system(design) : `${texts.system(design)} (${mode})`,
        texts.percent(loss),
      );
      return `${wrapped(head)}\n${alignedTable(rows)}`;
    },
  );
  const summary = [start, texts.converge.columns, convergeSummary(results, texts)]
    .map(wrapped)
    .join('');
  return protocolHint(design, texts) + tables.join('\n') + runLabel(results, texts) + summary;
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
    [columns.rounds]: numberText(mean(rounds), 1),
    [columns.range]: rounds.length === 0 ? null : `${Math.min(...rounds)}–${Math.max(...rounds)}`,
    [columns.seconds]: numberText(mean(times) / 1000, 2),
    [columns.notConverged]: texts.partOf(results.length - converged.length, results.length),
    [columns.messagesPerNode]: numberText(
      mean(results.map(({ messagesPerNode }) => messagesPerNode)),
      1,
    ),
    [columns.kilobytesPerNode]: numberText(mean(kilobytes), 1),
  };
}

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

function cellOf(runs: readonly ConvergeResult[]): string {
  if (runs.some(({ converged }) => !converged)) return `> ${ROUNDS_MAX}`;
  const rounds = runs.map((run) => run.rounds!);
  const text = mean(rounds).toFixed(1);
  return runs.length > 1 ? `${text} ± ${numberText(deviation(rounds), 1)}` : text;
}

/** Says what the table means, with numbers for two sizes, for loss and for the other mode. */
export function convergeSummary(results: readonly ConvergeResult[], texts: SimTexts): string {
  const { mode } = results[0]!;
  const sizes = [...new Set(results.map(({ nodes }) => nodes))];
  const losses = [...new Set(results.map(({ loss }) => loss))];
  const nodes = sizes.at(-1)!;
  const fewer = sizes.find((size) => size * 10 === nodes) ?? sizes[0]!;
  const fanout = results.some((result) => result.fanout === 3) ? 3 : results[0]!.fanout;
  const roundsWith = (setting: Partial<ConvergeResult>): string => {
    const wanted = { mode, nodes, fanout, loss: losses[0]!, ...setting };
    const runs = results.filter((result) =>
      Object.entries(wanted).every(([key, value]) => result[key as keyof ConvergeResult] === value),
    );
    return numberText(mean(runs.flatMap(({ rounds }) => rounds ?? [])), 1) ?? `> ${ROUNDS_MAX}`;
  };
  const loss = losses.at(-1)!;
  const hasModes = results.some((result) => result.mode !== mode && result.mode === 'push-pull');
  const failed = results.filter(({ converged }) => !converged).length;
  return texts.converge.summary({
    isFile: isDesignPath(results[0]!.design),
    failed: failed > 0 ? texts.partOf(failed, results.length) : undefined,
    fanout,
    small: { nodes: fewer, rounds: roundsWith({ nodes: fewer }) },
    large: sizes.length > 1 ? { nodes, rounds: roundsWith({}) } : undefined,
    lossy:
      losses.length > 1
        ? { percent: texts.percent(loss), rounds: roundsWith({ loss }) }
        : undefined,
    pushPull: hasModes ? roundsWith({ mode: 'push-pull' }) : undefined,
  });
}
