/** Describes the grants of identities, for errors, logs and JSON. */
import { UsageError } from '../../core/index.ts';
import { faultText, periodFault, type TrustChange } from '../../membership/trust/trust.ts';
import { type Grant, NO_EXPIRY_MS, type Role } from '../../membership/trust/certificate.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import type { Member } from '../../membership/api/member.ts';
import { printable } from '../../core/printable.ts';
import { listedNames } from '../../core/listed-names.ts';
import { publicKeyText } from './key-files.ts';

/** Says why a grant is not valid now, with its time, and what to do. Undefined if it is valid. */
export function invalidityText(grant: Grant): string | undefined {
  const fault = periodFault(grant, Date.now());
  if (fault === undefined) return undefined;
  const { notAfterMs, notBeforeMs } = grant;
  const isEarly = fault === 'not-yet-valid';
  const time = timeText(isEarly ? notBeforeMs : notAfterMs);
  return faultText(fault, `${isEarly ? 'valid from' : 'ended at'} ${time}`);
}

/** @throws UsageError BAD_IDENTITY */
export function checkValidity(grant: Grant): void {
  const text = invalidityText(grant);
  if (text !== undefined) throw new UsageError('BAD_IDENTITY', `identity: ${text}`);
}

/** In UTC, to the second. */
export function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}

/** Returns key, rights and expiry for JSON. */
export function grantInfo({ notAfterMs, publicKey, role }: Grant): {
  readonly publicKey: string;
  readonly role: Role;
  readonly expires: number | null;
} {
  const expires = notAfterMs === NO_EXPIRY_MS ? null : notAfterMs;
  return { publicKey: publicKeyText(publicKey), role, expires };
}

export function logTrustChange(logger: Logger | undefined, change: TrustChange): void {
  const { mapEntries, members } = change;
  if (members.length + mapEntries === 0) return;
  const entries = `${mapEntries} map ${mapEntries === 1 ? 'entry' : 'entries'}`;
  const text =
    members.length === 0
      ? `removed ${entries} that the trust file no longer allows`
      : `no longer trusted: ${printable(listedNames(members))}; removed along with ${entries}`;
  logger?.warn(`${text}: if that is a mistake, correct the trust file and reload`);
}

/** A member with an expired identity sends nothing, so its failure looks like a crash. */
export function logExpiry(logger: Logger | undefined, member: Member, grant?: Grant): void {
  const why = grant && invalidityText(grant);
  if (why !== undefined) logger?.warn(`member ${printable(member.name)} is cut off: ${why}`);
}
