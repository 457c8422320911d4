import type { IdentityInfo } from '../../client/index.ts';
import { durationText } from './duration.ts';

export function identityFields({ expires, publicKey, role }: IdentityInfo): [string, string][] {
  const rights = [
    ...(role.publish.length > 0 ? [`publish ${role.publish.join(', ')}`] : []),
    ...(role.write.length > 0 ? [`write ${role.write.join(', ')}`] : []),
    ...(role.evict ? ['evict and rotate keys'] : []),
  ];
  return [
    ['identity', publicKey],
    ['rights', rights.join('; ') || 'read'],
    ['validity', expires === null ? 'unlimited' : expiryText(expires)],
  ];
}

export function expiryText(expiresMs: number): string {
  const leftMs = expiresMs - Date.now();
  const time = new Date(expiresMs).toISOString().replace(/\.\d+/, '');
  return leftMs < 0 ? `EXPIRED at ${time}` : `until ${time} (${durationText(leftMs)} left)`;
}
