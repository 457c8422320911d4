import type { IdentityInfo } from '../../agent/client/agent-info.ts';
import { timeText } from '../../live/identity/grant-text.ts';
import { durationText } from '../../core/quantity-text.ts';
import { LIMITS } from '../../membership/trust/certificate.ts';

const DAY_MS = 86_400_000;

/** @param startMs start of the validity */
export function identityFields(
  { expires, publicKey, role }: IdentityInfo,
  startMs = 0,
): [string, string][] {
  const rights = [
    ...(role.publish.length > 0 ? [`publish ${role.publish.join(', ')}`] : []),
    ...(role.write.length > 0 ? [`write ${role.write.join(', ')}`] : []),
    ...(role.evict ? ['evict and rotate keys'] : []),
  ];
  const limits = LIMITS.flatMap((field) => {
    const patterns = role[field]?.join(', ');
    if (patterns === undefined) return [];
    return patterns === '' ? `no ${field}` : `${field} only ${patterns}`;
  });
  const unlimited = LIMITS.filter((field) => role[field] === undefined);
  if (unlimited.length > 0) rights.push(`any ${unlimited.join(', ')}`);
  const start = startMs > Date.now() ? `NOT VALID before ${timeText(startMs)}; then ` : '';
  return [
    ['identity', publicKey],
    ['rights', [rights.join('; ') || 'read', ...limits].join('; ')],
    ['validity', start + (expires === null ? 'unlimited' : expiryText(expires))],
  ];
}

export function expiryText(expiresMs: number): string {
  const leftMs = expiresMs - Date.now();
  const time = timeText(expiresMs);
  if (leftMs < 0) return `EXPIRED at ${time}`;
  // Days are rounded down, so that nobody renews too late.
  const shownMs = leftMs < 2 * DAY_MS ? leftMs : leftMs - (leftMs % DAY_MS);
  return `until ${time} (${durationText(shownMs)} left)`;
}
