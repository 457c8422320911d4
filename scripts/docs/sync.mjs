// Bytes that two nodes need to find their differences, by strategy.
import { compiled } from './files.mjs';
import { count, table } from './table.mjs';

const FACTS = 10_000;
const SEED = 1;

/** Bytes to find the differences, by strategy and their number. */
export async function syncTable() {
  const { SYNC_STRATEGIES, SyncTrial } = await compiled('lab/studies/state/sync.js');
  const rows = [0, 1, 10, 100, 1000, 10_000].map((differences) => {
    const trial = new SyncTrial({ facts: FACTS, differences, seed: SEED });
    const results = SYNC_STRATEGIES.map((strategy) => trial.run({ strategy }));
    return [count(differences), ...results.map(({ bytes }) => count(bytes))];
  });
  const right = Array.from({ length: 1 + SYNC_STRATEGIES.length }, () => true);
  return table(['differences', ...SYNC_STRATEGIES], rows, { right });
}
