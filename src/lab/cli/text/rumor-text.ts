import { residueInTheory, roundsInTheory, type Prediction } from '../../rumor/theory.ts';
import type { Comparison } from '../../rumor/references.ts';
import type { RumorResult, RumorSample } from '../../rumor/rumor.ts';
import { deviation, mean } from '../../statistics.ts';
import { textTable, type Row } from '../../../core/table.ts';
import { sparkline } from './sparkline.ts';
import { numberText } from './results.ts';

/** A table of measured values beside theory, and the spread by rounds. */
export function rumorText({ result, values, known }: RumorSample, seed: number): string {
  const { mode, fanout, stop, k, nodes, loss, latency, runs } = result;
  const rule = k === null ? stop : `${stop} with k = ${k}`;
  const network = [
    loss === 0 ? '' : `, loss ${loss}`,
    latency === null ? '' : `, latency ${[...new Set(latency)].join(' to ')} rounds`,
  ].join('');
  const size = `${nodes} nodes${network}, ${runs} runs`;
  const head = `${mode} with fanout ${fanout}, stop rule ${rule}, ${size}`;
  // A pull needs two messages.
  const isLate = latency !== null && latency[1] >= (mode === 'push' ? 1 : 0.5);
  const inRounds = stop === 'none' ? roundsInTheory(mode, fanout, nodes, loss) : undefined;
  const rounds = isLate ? undefined : inRounds;
  const residue = meanResidueInTheory(result, values.messagesPerNode);
  const rows = [
    measureRow(stop === 'none' ? 'rounds until all know' : 'rounds', values.rounds, 2, rounds),
    measureRow('last round with a new node', values.lastTold, 2),
    measureRow('residue: nodes not reached', values.residue, 5, residue),
    measureRow('messages/node', values.messagesPerNode, 3),
  ];
  const formulas = [
    rounds && `rounds: ${rounds.formula}, plus a constant`,
    residue && `residue: ${residue.formula}`,
  ].filter((line) => line !== undefined);
  const late =
    isLate && inRounds ? 'No theory for rounds: messages take longer than a round\n' : '';
  const theory = formulas.map((line) => `Theory for ${line}\n`).join('') + late;
  const seeds = runs === 1 ? `seed ${seed}` : `seeds ${seed}–${seed + runs - 1}`;
  return `${head}

${textTable(rows)}
${theory}Nodes reached, by round: ${sparkline(known)}

${seeds}
`;
}

/** The mean over all runs, because a rumor that ends in its first rounds reaches few nodes. */
function meanResidueInTheory(
  { mode, fanout, stop, loss }: RumorResult,
  messagesPerNode: Float64Array,
): Prediction | undefined {
  const inTheory = (messages: number) => residueInTheory(mode, fanout, stop, messages, loss);
  const first = inTheory(0);
  return first && { ...first, value: mean(messagesPerNode.map((one) => inTheory(one)!.value)) };
}

function measureRow(name: string, values: Float64Array, digits: number, theory?: Prediction): Row {
  const max = values.reduce((most, value) => Math.max(most, value));
  return {
    measure: name,
    mean: numberText(mean(values), digits),
    sd: numberText(deviation(values), digits),
    max: numberText(max, digits),
    theory: theory === undefined ? null : numberText(theory.value, digits),
  };
}

/** One row for each published value, beside the measured one. */
export function referencesText(comparisons: readonly Comparison[]): string {
  return textTable(comparisons.map(comparisonRow));
}

function comparisonRow(comparison: Comparison): Row {
  const { reference, value, measured, standardError, runs, allowed, agrees } = comparison;
  const { source, mode, fanout, stop, k, nodes } = reference;
  const digits = value < 0.1 ? 4 : 3;
  return {
    mode,
    fanout,
    stop,
    k,
    nodes,
    measure: comparison.measure,
    reference: value,
    measured: measured.toFixed(digits),
    '± error': standardError.toFixed(digits),
    runs,
    allowed: allowed.toFixed(digits),
    agrees: agrees ? 'yes' : 'NO',
    source,
  };
}
