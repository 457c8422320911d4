import { mean, median, sorted } from '../../statistics.ts';
import { SYNC_STRATEGIES, type SyncResult } from '../../state/sync.ts';
import { textTable, type Row } from '../../../core/table.ts';

/** CPU time of both nodes together, median of several sessions. */
export interface MeasuredSync extends SyncResult {
  readonly cpuMs: number;
}

/** A table with one row for each strategy, averaged over its seeds. */
export function syncText(results: readonly MeasuredSync[]): string {
  const { facts, owners, differences, seed } = results[0]!;
  const last = results.at(-1)!.seed;
  const seeds = last === seed ? `seed ${seed}` : `means of seeds ${seed}–${last}`;
  const rows = SYNC_STRATEGIES.flatMap((strategy) => {
    const runs = results.filter((result) => result.strategy === strategy);
    return runs.length === 0 ? [] : [strategyRow(runs)];
  });
  const head = `${facts} entries of ${owners} owners on each side, ${differences} differences`;
  return `${head}, ${seeds}\n\n${textTable(rows)}`;
}

function strategyRow(results: readonly MeasuredSync[]): Row {
  const [first] = results;
  const meanOf = (field: 'bytes' | 'factBytes' | 'messages' | 'roundTrips' | 'symbols'): number =>
    mean(results.map((result) => result[field]));
  const text = (value: number): string => value.toFixed(results.length === 1 ? 0 : 1);
  return {
    strategy: first!.strategy,
    mode: first!.mode,
    bytes: meanOf('bytes').toFixed(0),
    'entry bytes': meanOf('factBytes').toFixed(0),
    messages: text(meanOf('messages')),
    'round trips': text(meanOf('roundTrips')),
    symbols: text(meanOf('symbols')),
    complete: results.every(({ complete }) => complete) ? 'yes' : 'no',
    'cpu ms': median(sorted(results.map(({ cpuMs }) => cpuMs))).toFixed(1),
  };
}

/** Names the strategy with the fewest bytes for each range of differences. */
export function cheapestText(
  changes: readonly { readonly differences: number; readonly strategy: string }[],
): string {
  const parts = changes.map(({ differences, strategy }) => `${strategy} from ${differences}`);
  return `\nFewest bytes by number of differences: ${parts.join(', ')}.\n`;
}
