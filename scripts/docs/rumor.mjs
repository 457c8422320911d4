// Spread of one rumor in the simulator, compared with the literature.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

const SEED = 1;
const SIZES = new Set([1000, 100_000]);

/** Rounds until all nodes know the rumor, by mode and fanout. */
export async function rumorRounds() {
  const { REFERENCES, compare, roundsInTheory, runsFor } = await compiled('entries/lab.js');
  const rows = REFERENCES.filter(({ nodes, stop }) => stop === 'none' && SIZES.has(nodes)).map(
    (reference) => {
      const { fanout, mode, nodes } = reference;
      const runs = runsFor(reference);
      const [value] = compare(reference, runs, SEED);
      const { formula, value: rounds } = roundsInTheory(mode, fanout, nodes);
      return [
        `${mode}, fanout ${fanout}`,
        nodes.toLocaleString('en'),
        `${formula} = ${rounds.toFixed(2)}`,
        value.value.toFixed(2),
        measured(value, 2),
        runs,
      ];
    },
  );
  const head = ['mode', 'N', 'formula', 'literature', 'hearsay', 'runs'];
  return table(head, rows, { right: [false, true, false, true, false, true] });
}

/** A mean with its standard error, marked if it differs from the reference. */
function measured({ measured: mean, standardError, agrees }, digits) {
  const text = `${mean.toFixed(digits)} ± ${standardError.toFixed(digits)}`;
  return agrees ? text : `**${text}: does not agree**`;
}
