/** Log lines about the identities of other members. */
import type { Logger } from '../../api/index.ts';
import { printable } from '../../api/printable.ts';
import { listedNames } from '../../core/listed-names.ts';
import type { TrustChange } from '../../designs/hearsay/index.ts';

export function logTrustChange(logger: Logger | undefined, change: TrustChange): void {
  const { mapEntries, members } = change;
  if (members.length + mapEntries === 0) return;
  const entries = `${mapEntries} map ${mapEntries === 1 ? 'entry' : 'entries'}`;
  const text =
    members.length === 0
      ? `removed ${entries} that the trust file no longer allows`
      : `no longer trusted: ${printable(listedNames(members))}; removed with ${entries}`;
  logger?.warn(`${text}: if that is a mistake, correct the trust file and reload`);
}
