import { UsageError } from '../../core/index.ts';
import { faultText, periodFault } from '../../membership/identity/trust.ts';
import type { Grant } from '../../membership/identity/certificate.ts';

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
