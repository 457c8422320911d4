/** The warning of a node whose join was slowed down by the state of members that are gone. */
import type { DepartedShare } from '../../features/state/store/departed-state.ts';

/** Undefined if that state is small, or if the application already limits how long it's kept. */
export function departedStateWarning(
  { allBytes, bytes, members }: DepartedShare,
  departedStateMs: number | undefined,
): string | undefined {
  if (departedStateMs !== undefined || bytes < Math.max(BYTES_MIN, allBytes / 2)) return undefined;
  return (
    `${Math.floor((100 * bytes) / allBytes)}% of the data that this join loaded is the state of ` +
    `${members} departed member${members === 1 ? '' : 's'}: to speed up joins, set ` +
    '`tuning.departedStateMs` in every process, for example to 60000'
  );
}

/** The memory of about 3,000 small keys, which take as long to load as the rest of a join. */
const BYTES_MIN = 2_000_000;
