/** Log lines about the identities of other members. */
import type { Logger } from '../../cluster/events/logger.ts';
import type { Member } from '../../membership/api/member.ts';
import { printable } from '../../cluster/events/printable.ts';
import { listedNames } from '../../core/listed-names.ts';
import type { Grant } from '../../membership/identity/certificate.ts';
import type { TrustChange } from '../../membership/identity/trust.ts';
import { invalidityText } from './validity.ts';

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

/** A member with an expired identity sends nothing, so its failure looks like a crash. */
export function logExpiry(logger: Logger | undefined, member: Member, grant?: Grant): void {
  const why = grant && invalidityText(grant);
  if (why !== undefined) logger?.warn(`member ${printable(member.name)} is cut off: ${why}`);
}
