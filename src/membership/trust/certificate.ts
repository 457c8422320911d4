/**
 * Certificates of nodes as bytes.
 *
 * | part        | bytes                                                                     |
 * | ----------- | ------------------------------------------------------------------------- |
 * | certificate | version 1, name, public key 32, grant unless an allow list has the node   |
 * | grant       | not before 6, not after 6, evict 1, publish, write, signature 64          |
 * | patterns    | count, then length and UTF-8 of each                                      |
 *
 * The patterns of the {@link LIMITS} come first in `publish`, as NUL, field, `=` and pattern.
 */
import { NAME_BYTES_MAX } from '../members/member-info.ts';
import {
  SIGNATURE_BYTES,
  SIGNING_KEY_BYTES,
  UsageError,
  ByteReader,
  ByteWriter,
  decodeChoice,
} from '../../core/index.ts';
import type { Reader, SignatureScheme } from '../../core/index.ts';

/** A node's permissions. Each pattern is an exact name, or a prefix followed by `*`. */
export interface Role {
  /** Patterns for the topics that the node may publish to. */
  readonly publish: readonly string[];
  /** Patterns for the map keys that the node may write. */
  readonly write: readonly string[];
  readonly evict: boolean;
  /** Patterns for the messages that the node may send. If undefined, all are allowed. */
  readonly send?: readonly string[] | undefined;
  /** Patterns for the queries that the node may send. If undefined, all are allowed. */
  readonly query?: readonly string[] | undefined;
  /** Patterns for the job keys and locks that the node may use. If undefined, all are allowed. */
  readonly jobs?: readonly string[] | undefined;
  /** Patterns for the rings in which the node may own keys. If undefined, all are allowed. */
  readonly rings?: readonly string[] | undefined;
  /** Patterns for the adapters it may use, such as `socket.io/*`. If undefined, all are allowed. */
  readonly adapters?: readonly string[] | undefined;
}

/** Rights that a role has unless it limits them. Never reordered, because the order is signed. */
export const LIMITS = ['send', 'query', 'jobs', 'rings', 'adapters'] as const;

export interface NamedKey {
  readonly name: string;
  readonly publicKey: Uint8Array;
}

/** The role granted to a node's key, and its validity period in ms since 1970. */
export interface Grant extends NamedKey {
  /** What the node may do. */
  readonly role: Role;
  /** Start of the validity period. */
  readonly notBeforeMs: number;
  /** End of the validity period. */
  readonly notAfterMs: number;
  /** True if `notAfterMs` comes from this node's trust file rather than a certificate. */
  readonly endsByTrust?: boolean;
}

/** A grant signed by an authority. */
export interface Certificate extends Grant {
  readonly signature: Uint8Array;
}

export const FULL_ROLE: Role = { publish: ['*'], write: ['*'], evict: true };
/** Small enough to fit in a packet with the largest member update or entry. */
export const CERTIFICATE_BYTES_MAX = 400;
/** Latest possible expiry: the year 10889. */
export const NO_EXPIRY_MS = 2 ** 48 - 1;
const VERSION = 1;

/** @throws UsageError BAD_IDENTITY */
export function issueCertificate(
  grant: Grant,
  authorityPrivateKey: Uint8Array,
  scheme: SignatureScheme,
): Certificate {
  const { notBeforeMs: from, notAfterMs: to } = grant;
  if (![from, to].every(Number.isInteger) || from < 0 || to <= from || to > NO_EXPIRY_MS) {
    const text =
      'certificate: the validity period must end after it starts, and before the year 10000';
    throw new UsageError('BAD_IDENTITY', text);
  }
  const certificate = { ...grant, signature: scheme.sign(signedPart(grant), authorityPrivateKey) };
  const bytes = encodeCertificate(certificate);
  if (decodeCertificate(bytes) !== undefined) return certificate;
  const advice =
    bytes.length > CERTIFICATE_BYTES_MAX
      ? `${bytes.length} bytes exceed the limit of ${CERTIFICATE_BYTES_MAX}: ` +
        'use fewer or shorter patterns'
      : `expected a name of 1 to ${NAME_BYTES_MAX} bytes and a ${SIGNING_KEY_BYTES}-byte key`;
  throw new UsageError('BAD_IDENTITY', `certificate: ${advice}`);
}

export function isIssuedBy(
  certificate: Certificate,
  authorityPublicKey: Uint8Array,
  scheme: SignatureScheme,
): boolean {
  return scheme.verify(signedPart(certificate), certificate.signature, authorityPublicKey);
}

/** A node on an allow list presents only its name and key. */
export function encodeCertificate(certificate: Certificate | NamedKey): Uint8Array {
  const to = new ByteWriter(CERTIFICATE_BYTES_MAX);
  writeGrant(certificate, to);
  if ('signature' in certificate) to.bytes(certificate.signature);
  return to.copy();
}

/** Returns undefined for malformed input. Does not verify the signature. */
export function decodeCertificate(bytes: Uint8Array): Certificate | undefined {
  const decoded = decodePresented(bytes);
  return decoded && 'signature' in decoded ? decoded : undefined;
}

/** Decodes either form that {@link encodeCertificate} produces. */
export function decodePresented(bytes: Uint8Array): Certificate | NamedKey | undefined {
  const from = new ByteReader(bytes);
  if (from.u8() !== VERSION || bytes.length > CERTIFICATE_BYTES_MAX) return undefined;
  const key = { name: from.text(NAME_BYTES_MAX), publicKey: from.bytes(SIGNING_KEY_BYTES) };
  const decoded = from.left === 0 ? key : readCertificate(key, from);
  return from.ok && from.left === 0 && key.name !== '' ? decoded : undefined;
}

function readCertificate(key: NamedKey, from: Reader): Certificate {
  const period = { notBeforeMs: from.u48(), notAfterMs: from.u48() };
  const evict = decodeChoice([false, true], from.u8(), from);
  const role = { ...splitLimits(readPatterns(from)), write: readPatterns(from), evict };
  return { ...key, ...period, role, signature: from.bytes(SIGNATURE_BYTES) };
}

function readPatterns(from: Reader): string[] {
  const patterns: string[] = [];
  for (let left = from.varint(); left > 0 && from.ok; left--) {
    patterns.push(from.text(CERTIFICATE_BYTES_MAX));
  }
  return patterns;
}

function signedPart(grant: Grant): Uint8Array {
  const to = new ByteWriter(CERTIFICATE_BYTES_MAX);
  to.text('hearsay certificate');
  writeGrant(grant, to);
  return to.view();
}

function writeGrant(grant: Grant | NamedKey, to: ByteWriter): void {
  to.u8(VERSION);
  to.text(grant.name);
  to.bytes(grant.publicKey);
  if (!('role' in grant)) return;
  to.u48(grant.notBeforeMs);
  to.u48(grant.notAfterMs);
  to.u8(Number(grant.role.evict));
  for (const patterns of [joinLimits(grant.role), grant.role.write]) {
    to.varint(patterns.length);
    for (const pattern of patterns) to.text(pattern);
  }
}

/** An empty pattern stands for an empty list. */
function joinLimits(role: Role): string[] {
  const limits = LIMITS.flatMap((field) => {
    const patterns = role[field]?.length === 0 ? [''] : (role[field] ?? []);
    return patterns.map((pattern) => `\0${field}=${pattern}`);
  });
  return [...limits, ...role.publish];
}

function splitLimits(joined: readonly string[]): Omit<Role, 'write' | 'evict'> {
  const limits: Partial<Record<(typeof LIMITS)[number], string[]>> = {};
  const publish: string[] = [];
  for (const text of joined) {
    const field = LIMITS.find((each) => text.startsWith(`\0${each}=`));
    const pattern = text.slice(text.indexOf('=') + 1);
    if (field === undefined) publish.push(text);
    else limits[field] = [...(limits[field] ?? []), ...(pattern === '' ? [] : [pattern])];
  }
  return { publish, ...limits };
}
