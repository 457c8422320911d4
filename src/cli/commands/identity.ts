import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { InvalidArgumentError, type Command } from 'commander';
import { createFile, replaceFile } from '../../live/disk/disk.ts';
import { grantInfo, invalidityText } from '../../live/identity/grant-text.ts';
import * as keyFiles from '../../live/identity/key-files.ts';
import { readTrustFile, ROLE_DEFAULT, unknownRoleText } from '../../live/identity/trust-file.ts';
import type { TrustFile } from '../../live/identity/trust-file.ts';
import { contentOf, pemKindOf, placeOf } from '../../live/identity/pem-file.ts';
import { expandHome, readOption } from '../../live/files/text-file.ts';
import { equalBytes, UsageError } from '../../core/index.ts';
import { parseDuration } from '../../core/setting-text.ts';
import { certifiedRole, faultText, grantOf } from '../../membership/trust/trust.ts';
import { issueCertificate, type Grant } from '../../membership/trust/certificate.ts';
import { ed25519 } from '../../live/net/ed25519.ts';
import { print } from '../control/control-options.ts';
import { writeError, terminalColumns } from '../output.ts';
import { identityFields } from '../text/identity-text.ts';
import { paragraph } from '../text/width.ts';

interface IdentityFlags {
  readonly json?: boolean;
}

interface AuthorityFlags extends IdentityFlags {
  readonly authority: string;
  readonly trust: string;
}

interface IssueFlags extends AuthorityFlags {
  readonly role?: string;
  readonly valid: number;
  readonly publicKey?: Uint8Array;
}

export function registerIdentity(program: Command): void {
  const identity = program
    .command('identity')
    .description('create keys and certificates for signed identities')
    .addHelpText('after', HELP);
  const withAuthority = (name: string): Command =>
    identity
      .command(name)
      .option('--authority <path>', "the authority's private key", expandHome, 'authority.key')
      .option('--trust <path>', 'file with authorities and roles', expandHome, 'trust.yaml');
  withAuthority('authority')
    .description('create an authority and a trust file')
    .action(createAuthority);
  withAuthority('issue')
    .description('write or renew NAME.cert; a new node also gets NAME.key')
    .argument('<name>', 'name of the node')
    .option(
      '--role <role>',
      'admin, member, reader, or a role from the trust file (default: unchanged, or member)',
    )
    .addOption(
      identity
        .createOption('--valid <time>', 'validity period, starting now')
        .argParser(parseValidity)
        .default(parseValidity(VALIDITY_DEFAULT), VALIDITY_DEFAULT),
    )
    .option(
      '--public-key <key>',
      'certify this public key, so the private key can stay on its machine',
      parseKeyFlag,
    )
    .action(issue);
  identity
    .command('key')
    .description('create NAME.key, and print its entry for an allow list')
    .argument('<name>', 'name of the node')
    .action(createNodeKey);
  identity
    .command('show')
    .description('show a certificate, or the public part of a key')
    .argument('<file>', 'certificate or private key')
    .action(show);
  for (const command of identity.commands) command.option('--json', 'print JSON');
}

const VALIDITY_DEFAULT = '365d';

const HELP = `
Files are created in the current folder. No command overwrites a key.

Examples:
  hearsay identity authority
  hearsay identity issue a --role admin --valid 90d
  hearsay agent --name a --identity-key a.key --identity-cert a.cert \\
    --identity-trust trust.yaml`;

function createAuthority(flags: AuthorityFlags): void {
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

function createNodeKey(name: string, flags: IdentityFlags): void {
  const file = fileOf(name, 'key');
  const publicKey = createKey(file);
  print(flags, { name, publicKey, files: [file] }, [
    `  # Created ${file}. Add this to \`members\` in the trust file:`,
    `  - name: ${JSON.stringify(name)}`,
    `    key: ${publicKey}`,
    `    role: ${ROLE_DEFAULT}`,
  ]);
}

function issue(name: string, flags: IssueFlags): void {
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

function show(file: string, flags: IdentityFlags): void {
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

function parseValidity(text: string): number {
  const ms = /[a-z]$/i.test(text) ? Math.round(parseDuration(text) ?? 0) : 0;
  if (ms > 0) return ms;
  throw new InvalidArgumentError('Expected a duration with a unit, such as 12h or 90d.');
}

function parseKeyFlag(text: string): Uint8Array {
  const publicKey = keyFiles.parsePublicKey(text);
  if (publicKey !== undefined) return publicKey;
  throw new UsageError('BAD_OPTION', `--public-key: ${keyFiles.PUBLIC_KEY_ADVICE}`);
}

/** Certificates and the trust file contain no secret. */
const PUBLIC_MODE = 0o644;
