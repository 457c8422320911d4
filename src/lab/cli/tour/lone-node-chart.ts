/** What a node achieves while it's cut off, and what becomes of its writes afterwards. */
import { QUORUM_PHASES, type QuorumAttempt } from '../../experiments/quorum.ts';
import type { Chart } from '../charts/chart.ts';
import { markLayer } from '../charts/row-charts.ts';
import type { ChartTexts } from './chart-texts.ts';

const HEAL_SECONDS = QUORUM_PHASES.apart - QUORUM_PHASES.before;
/** Seconds shown after the last write has arrived. */
const MARGIN_SECONDS = 8;

/** Draws three running totals, averaged over the runs. */
export function loneNodeChart(
  runs: readonly (readonly QuorumAttempt[])[],
  texts: ChartTexts['lone'],
): Chart['spec'] {
  const attempts = runs
    .flat()
    .filter(({ phase, side }) => phase === 'apart' && side === 'minority');
  const doneAt = (kind: QuorumAttempt['operation']): number[] =>
    attempts.flatMap(({ delayMs, operation, second }) =>
      operation === kind && delayMs !== null ? second - QUORUM_PHASES.before + delayMs / 1000 : [],
    );
  const arrivals = attempts.flatMap(({ afterHealMs }) =>
    afterHealMs === null ? [] : HEAL_SECONDS + afterHealMs / 1000,
  );
  const end = Math.ceil(Math.max(HEAL_SECONDS, ...arrivals)) + MARGIN_SECONDS;
  const lines = {
    [texts.writes]: doneAt('map'),
    [texts.everywhere]: arrivals,
    [texts.locks]: doneAt('lock'),
  };
  const values = Object.entries(lines).flatMap(([name, times]) =>
    Array.from({ length: end + 1 }, (_, from) => ({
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
  // The headroom keeps the lines away from the label of the heal.
  const scale = { domain: [0, 1.1 * HEAL_SECONDS], nice: false };
  const encoding = {
    x,
    y: { field: 'count', type: 'quantitative', title: texts.count, scale },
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
