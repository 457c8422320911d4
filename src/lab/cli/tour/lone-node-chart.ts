/** What a node achieves while it's cut off, and what becomes of its writes afterwards. */
import { QUORUM_PHASES, type QuorumAttempt } from '../../experiments/quorum.ts';
import type { Chart } from '../charts/chart.ts';
import { markLayer } from '../charts/row-charts.ts';
import type { ChartTexts } from './chart-texts.ts';

const HEAL_SECONDS = QUORUM_PHASES.apart - QUORUM_PHASES.before;
const END_SECONDS = HEAL_SECONDS + 10;

/** Draws three running totals, averaged over the runs. */
export function loneNodeChart(
  runs: readonly (readonly QuorumAttempt[])[],
  texts: ChartTexts['lone'],
): Chart['spec'] {
  const attempts = runs
    .flat()
    .filter(({ phase, side }) => phase !== 'before' && side === 'minority');
  const [writes = [], locks = []] = (['map', 'lock'] as const).map((kind) =>
    attempts.filter(({ operation }) => operation === kind),
  );
  const lines = {
    [texts.writes]: writes.map(doneAt),
    [texts.everywhere]: writes.map(everywhereAt),
    [texts.locks]: locks.map(doneAt),
  };
  const values = Object.entries(lines).flatMap(([name, times]) =>
    Array.from({ length: END_SECONDS + 1 }, (_, from) => ({
      name,
      from,
      count: times.filter((time) => time < from).length / runs.length,
    })),
  );
  const x = { field: 'from', type: 'quantitative', title: texts.seconds, scale: { nice: false } };
  const legend = {
    orient: 'bottom',
    title: null,
    labelLimit: 0,
    symbolType: 'stroke',
    symbolSize: 400,
  };
  const name = { field: 'name', type: 'nominal', sort: null, legend };
  const encoding = {
    x,
    y: { field: 'count', type: 'quantitative', title: texts.count },
    color: name,
    strokeDash: name,
  };
  return {
    width: 480,
    height: 220,
    layer: [
      { data: { values }, mark: { type: 'line', strokeWidth: 3 }, encoding },
      markLayer({ at: HEAL_SECONDS, text: texts.heal }, x),
    ],
  };
}

/** Seconds since the node was cut off, or Infinity if the request failed. */
function doneAt({ delayMs, second }: QuorumAttempt): number {
  return second - QUORUM_PHASES.before + (delayMs ?? Infinity) / 1000;
}

/** After the heal, a write is only done once all nodes have it. */
function everywhereAt(write: QuorumAttempt): number {
  if (write.phase === 'after') return doneAt(write);
  return HEAL_SECONDS + (write.afterHealMs ?? Infinity) / 1000;
}
