import { NO_EXPIRY_MS, type Grant, type Role } from '../../membership/identity/certificate.ts';
import { publicKeyText } from './key-files.ts';

/** Returns key, rights and expiry for JSON. */
export function grantInfo({ notAfterMs, publicKey, role }: Grant): {
  readonly publicKey: string;
  readonly role: Role;
  readonly expires: number | null;
} {
  const expires = notAfterMs === NO_EXPIRY_MS ? null : notAfterMs;
  return { publicKey: publicKeyText(publicKey), role, expires };
}
