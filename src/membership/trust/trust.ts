/** The identity of a node, and the rules that decide which other identities it accepts. */
import { equalBytes, UsageError, type SignatureScheme } from '../../core/index.ts';
import { LIMITS, isIssuedBy, NO_EXPIRY_MS } from './certificate.ts';
import type { Certificate, Grant, NamedKey, Role } from './certificate.ts';
import { IDENTITY_FAULTS, type IdentityFault } from './identity-faults.ts';

export interface Identity {
  readonly scheme: SignatureScheme;
  readonly privateKey: Uint8Array;
  /** Undefined if this node is on the allow list. */
  readonly certificate?: Certificate | undefined;
  readonly trust: Trust;
}

/** Removing or revoking a key also removes the map entries that depend on it. */
export interface Trust {
  readonly authorities?: readonly TrustedKey[] | undefined;
  /** The allow list. A name can have several keys. It overrides certificates for that name. */
  readonly members?: readonly AllowedMember[] | undefined;
  /** Public keys of nodes and authorities. */
  readonly revoked?: readonly Uint8Array[] | undefined;
  /** Replaces a {@link isBlank blank} role in a certificate. By default it stays blank. */
  readonly blankRole?: Role | undefined;
}

/** What a change to the trust settings removed. */
export interface TrustChange {
  /** Names of live members. */
  readonly members: readonly string[];
  readonly mapEntries: number;
}

export interface TrustedKey {
  readonly publicKey: Uint8Array;
  /** Retires the key at this time, in ms since 1970. Earlier map entries stay valid. */
  readonly notAfterMs?: number | undefined;
}

export interface AllowedMember extends TrustedKey {
  readonly name: string;
  readonly role: Role;
}

/** Returns a key's rights, ignoring their validity period. */
export function grantOf(
  presented: Certificate | NamedKey,
  { scheme, trust }: Pick<Identity, 'scheme' | 'trust'>,
): Grant | IdentityFault {
  const { authorities = [], members = [], revoked = [] } = trust;
  const isRevoked = ({ publicKey }: TrustedKey): boolean =>
    revoked.some((key) => equalBytes(key, publicKey));
  if (isRevoked(presented)) return 'revoked';
  const listed = members.filter(({ name }) => name === presented.name);
  if (listed.length > 0) {
    const member = listed.find(({ publicKey }) => equalBytes(publicKey, presented.publicKey));
    if (member === undefined) return 'other-key';
    return limitedBy(member, { ...member, notBeforeMs: 0, notAfterMs: NO_EXPIRY_MS });
  }
  if (!('signature' in presented)) return 'untrusted';
  const issuer = authorities.find(({ publicKey }) => isIssuedBy(presented, publicKey, scheme));
  if (issuer === undefined) return 'untrusted';
  if (isRevoked(issuer)) return 'revoked';
  return limitedBy(issuer, { ...presented, role: certifiedRole(presented, trust) });
}

export function certifiedRole({ role }: Grant, { blankRole }: Trust): Role {
  return blankRole !== undefined && isBlank(role) ? blankRole : role;
}

/** True if a role neither grants nor limits anything, like `reader` in certificates of 0.1. */
export function isBlank(role: Role): boolean {
  const grants = role.evict || role.publish.length + role.write.length > 0;
  return !grants && LIMITS.every((field) => role[field] === undefined);
}

function limitedBy({ notAfterMs = Infinity }: TrustedKey, grant: Grant): Grant {
  return notAfterMs < grant.notAfterMs ? { ...grant, notAfterMs, endsByTrust: true } : grant;
}

/** Returns the fault of a grant after its end. */
export function endFault({ endsByTrust }: Grant): IdentityFault {
  return endsByTrust === true ? 'retired' : 'expired';
}

/** Undefined if the grant is valid at this time. */
export function periodFault(grant: Grant, wallMs: number): IdentityFault | undefined {
  if (wallMs > grant.notAfterMs) return endFault(grant);
  return wallMs < grant.notBeforeMs - EARLY_MS_MAX ? 'not-yet-valid' : undefined;
}

/**
 * Checks that a node would accept its own identity, and returns its rights.
 *
 * @param wallMs if omitted, the validity period isn't checked
 * @throws UsageError BAD_IDENTITY
 */
export function checkIdentity(identity: Identity, name: string, wallMs?: number): Grant {
  const publicKey = identity.scheme.publicKeyOf(identity.privateKey);
  const presented = identity.certificate ?? { name, publicKey };
  if (presented.name !== name || !equalBytes(presented.publicKey, publicKey)) {
    const other = presented.name === name ? 'key' : `name (${JSON.stringify(presented.name)})`;
    const text = `identity: the certificate is for a different ${other}: issue one for this node`;
    throw new UsageError('BAD_IDENTITY', text);
  }
  const grant = grantOf(presented, identity);
  if (grant === 'untrusted' && identity.certificate === undefined) {
    const text = `no certificate is set, and ${JSON.stringify(name)} is not on the allow list`;
    throw new UsageError('BAD_IDENTITY', `identity.cert: ${text}: set one, or list this node`);
  }
  if (typeof grant === 'string') throw identityError(grant);
  const fault = wallMs === undefined ? undefined : periodFault(grant, wallMs);
  if (fault !== undefined) throw identityError(fault);
  return grant;
}

export function identityError(fault: IdentityFault): UsageError {
  return new UsageError('BAD_IDENTITY', `identity: ${faultText(fault)}`);
}

/** Explains the problem and how to fix it. */
export function faultText(fault: IdentityFault, detail?: string): string {
  const what = IDENTITY_FAULTS[fault] + (detail === undefined ? '' : ` (${detail})`);
  return `${what}: ${ADVICE[fault] ?? 'check the key, certificate and trust file'}`;
}

const ALL_OR_NONE = 'give all nodes an identity, or none';
const ADVICE: Partial<Record<IdentityFault, string>> = {
  missing: ALL_OR_NONE,
  unexpected: ALL_OR_NONE,
  revoked: 'use another key, or a certificate from another authority',
  expired: 'renew it, or correct the clock',
  retired: 'change `until`, or use another key or authority',
  'not-yet-valid': 'wait, or correct the clock',
};

/** A new certificate works at once with a clock that is five minutes behind. */
const EARLY_MS_MAX = 300_000;
