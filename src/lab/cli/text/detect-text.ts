import type { DetectResult } from '../../membership/detect.ts';
import type { SimTexts } from './english.ts';
import { measureTable } from './measure-table.ts';
import { protocolHint, runLabel } from './results.ts';

/** A table with one row for each measure, over all runs. */
export function detectText(
  results: readonly DetectResult[],
  isPowerOff: boolean,
  texts: SimTexts,
): string {
  const { design, nodes, crash, loss } = results[0]!;
  const head = texts.detect.head(nodes, crash, isPowerOff, texts.percent(loss));
  const measures = Object.entries(DIGITS).map(([name, digits]) => {
    const key = name as keyof typeof DIGITS;
    const values = results.map((result) => result[key]);
    return { label: texts.detect.measures[key], digits, values };
  });
  const table = measureTable(measures, results.length, texts);
  return `${protocolHint(design, texts)}${design}, ${head}\n\n${table}${runLabel(results, texts)}`;
}

/** Digits after the point, in the order of the table. */
const DIGITS: Readonly<Record<keyof SimTexts['detect']['measures'], number>> = {
  firstSuspectedMs: 0,
  firstDeadMs: 0,
  allDeadMs: 0,
  falseSuspicions: 2,
  falseSuspicionViews: 2,
  falseDeaths: 2,
  falseDeathViews: 2,
  messagesPerNodePerSecond: 1,
  bytesPerNodePerSecond: 0,
};
