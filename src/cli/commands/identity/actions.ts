/** What the subcommands of `hearsay identity` do. */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { createFile, replaceFile } from '../../../live/disk/disk.ts';
import { grantInfo, invalidityText } from '../../../live/identity/grant-text.ts';
import * as keyFiles from '../../../live/identity/key-files.ts';
import { readTrustFile, ROLE_DEFAULT, unknownRoleText } from '../../../live/identity/trust-file.ts';
import type { TrustFile } from '../../../live/identity/trust-file.ts';
import { contentOf, pemKindOf, placeOf } from '../../../live/identity/pem-file.ts';
import { readOption } from '../../../live/files/text-file.ts';
import { equalBytes, UsageError } from '../../../core/index.ts';
import { certifiedRole, faultText, grantOf } from '../../../membership/trust/trust.ts';
import { issueCertificate, type Grant } from '../../../membership/trust/certificate.ts';
import { ed25519 } from '../../../live/net/ed25519.ts';
import { print } from '../../control/control-options.ts';
import { writeError, terminalColumns } from '../../output.ts';
import { identityFields } from '../../text/identity-text.ts';
import { paragraph } from '../../text/width.ts';

export interface IdentityFlags {
  readonly json?: boolean;
}

export interface AuthorityFlags extends IdentityFlags {
  readonly authority: string;
  readonly trust: string;
}

export interface IssueFlags extends AuthorityFlags {
  readonly role?: string;
  readonly valid: number;
  readonly publicKey?: Uint8Array;
}

export function createAuthority(flags: AuthorityFlags): void {
  const { authority, trust } = flags;
  const publicKey = createKey(authority);
  const entry = `  - key: ${publicKey}`;
  const isNew = !existsSync(trust);
  if (isNew) createFile(trust, Buffer.from(`authorities:\n${entry}\n`), PUBLIC_MODE);
  print(flags, { publicKey, files: isNew ? [authority, trust] : [authority] }, [
    `created ${authority}: keep it secret, and do not copy it to the nodes`,
    ...(isNew
      ? [`created ${trust}: copy it to every node`]
      : [`add this to \`authorities\` in ${trust}:`, entry]),
  ]);
}

export function createNodeKey(name: string, flags: IdentityFlags): void {
  const file = fileOf(name, 'key');
  const publicKey = createKey(file);
  print(flags, { name, publicKey, files: [file] }, [
    `  # Created ${file}. Add this to \`members\` in the trust file:`,
    `  - name: ${JSON.stringify(name)}`,
    `    key: ${publicKey}`,
    `    role: ${ROLE_DEFAULT}`,
  ]);
}

export function issue(name: string, flags: IssueFlags): void {
  const authority = readOption('--authority', flags.authority, keyFiles.readPrivateKey);
  const { roles, trust } = readOption('--trust', flags.trust, readTrustFile);
  const [keyFile, certFile] = [fileOf(name, 'key'), fileOf(name, 'cert')];
  // Also refuses to overwrite a file that is no certificate.
  const earlier = existsSync(certFile) ? keyFiles.readCertificate(certFile) : undefined;
  const before = earlier && { ...earlier, role: certifiedRole(earlier, trust) };
  const role =
    before && flags.role === undefined ? before.role : roles.get(flags.role ?? ROLE_DEFAULT);
  if (role === undefined) throw new UsageError('BAD_OPTION', `--role: ${unknownRoleText(roles)}`);
  const knownKey = flags.publicKey ?? existingKey(keyFile, certFile, before);
  const newKey = knownKey === undefined ? keyFiles.drawPrivateKey() : undefined;
  const publicKey = knownKey ?? publicKeyIn(newKey!);
  if (equalBytes(publicKey, ed25519.publicKeyOf(authority))) {
    throw new UsageError('BAD_IDENTITY', "this is the authority's key: choose another name");
  }
  const period = { notBeforeMs: Date.now(), notAfterMs: Date.now() + flags.valid };
  const certificate = issueCertificate({ name, publicKey, role, ...period }, authority, ed25519);
  const grant = grantOf(certificate, { scheme: ed25519, trust });
  const fault = typeof grant === 'string' ? faultText(grant) : invalidityText(grant);
  if (fault !== undefined) {
    throw new UsageError('BAD_IDENTITY', `${flags.trust} would reject this certificate: ${fault}`);
  }
  if (newKey !== undefined) createKey(keyFile, newKey);
  const bytes = Buffer.from(keyFiles.certificateText(certificate));
  if (before !== undefined) replaceFile(certFile, bytes);
  else createFile(certFile, bytes, PUBLIC_MODE);
  printGrant(flags, certificate, newKey === undefined ? [certFile] : [keyFile, certFile]);
  if (before !== undefined) {
    warnOfRights(before, certificate, roles, flags.trust);
  } else if (knownKey !== undefined && flags.role === undefined) {
    const text = `there is no previous ${certFile}, so the role defaults to ${ROLE_DEFAULT}`;
    writeError(`${text}: pass --role to change it`);
  }
  if (flags.publicKey && existsSync(keyFile) && !hasKey(keyFile, publicKey)) {
    writeError(`${certFile} no longer matches ${keyFile}: move that key elsewhere`);
  }
}

function hasKey(keyFile: string, publicKey: Uint8Array): boolean {
  try {
    return equalBytes(publicKey, publicKeyIn(keyFile));
  } catch {
    return false; // The certificate is written already, so this is no reason to fail.
  }
}

/** Warns if a renewal keeps outdated rights, or seems to take rights away. */
function warnOfRights(before: Grant, now: Grant, roles: TrustFile['roles'], trust: string): void {
  if (![...roles.values()].some((role) => isDeepStrictEqual(role, now.role))) {
    writeError(`the permissions are unchanged, but match no role in ${trust}: pass --role`);
  } else if (
    equalBytes(now.publicKey, before.publicKey) &&
    !isDeepStrictEqual(before.role, now.role)
  ) {
    const advice = 'to remove permissions, revoke this key and use a new one';
    writeError(`the earlier certificate stays valid: ${advice}`);
  }
}

/** A renewal keeps the key of the certificate, also if the private key is on another machine. */
function existingKey(keyFile: string, certFile: string, before?: Grant): Uint8Array | undefined {
  if (!existsSync(keyFile)) return before?.publicKey;
  const publicKey = publicKeyIn(keyFile);
  if (before === undefined || equalBytes(publicKey, before.publicKey)) return publicKey;
  const text = `${certFile} does not match ${keyFile}`;
  throw new UsageError('BAD_IDENTITY', `${text}: move one of them, or pass --public-key`);
}

export function show(file: string, flags: IdentityFlags): void {
  const kind = pemKindOf(readOption('identity show', file, contentOf));
  if (kind === 'a hearsay certificate') return printGrant(flags, keyFiles.readCertificate(file));
  if (kind !== 'a private key') {
    const text = `${placeOf(file)} is neither a hearsay certificate nor a private key`;
    throw new UsageError('BAD_IDENTITY', `${text}: pass NAME.cert or NAME.key`);
  }
  const publicKey = keyFiles.publicKeyText(publicKeyIn(file));
  print(flags, { publicKey }, [publicKey]);
}

function printGrant(flags: IdentityFlags, grant: Grant, files?: readonly string[]): void {
  const info = { name: grant.name, ...grantInfo(grant), issued: grant.notBeforeMs, files };
  const fields: [string, string][] = [['name', grant.name], ...identityFields(info, info.issued)];
  if (files !== undefined) fields.push(['written', files.join(', ')]);
  const columns = terminalColumns();
  const lines = fields.flatMap(([name, text]) => paragraph(name.padEnd(10), text, columns));
  print(flags, info, lines);
}

/** Returns the public key as text. */
function createKey(path: string, key = keyFiles.drawPrivateKey()): string {
  if (existsSync(path)) {
    throw new UsageError(
      'BAD_OPTION',
      `${path} already exists: choose another name, or move the file`,
    );
  }
  createFile(path, Buffer.from(key));
  return keyFiles.publicKeyText(publicKeyIn(key));
}

function publicKeyIn(privateKey: string): Uint8Array {
  return ed25519.publicKeyOf(keyFiles.readPrivateKey(privateKey));
}

/** Keeps the file in the current folder, whatever the name contains. */
function fileOf(name: string, extension: string): string {
  if (name === '' || name !== name.trim()) {
    throw new UsageError('BAD_OPTION', 'expected a node name without surrounding spaces');
  }
  return `${name.replaceAll(/[%/\\\p{Cc}]/gu, encodeURIComponent)}.${extension}`;
}

/** Certificates and the trust file contain no secret. */
const PUBLIC_MODE = 0o644;
