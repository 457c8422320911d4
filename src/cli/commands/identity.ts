import { InvalidArgumentError, type Command } from 'commander';
import { UsageError } from '../../core/index.ts';
import { parseDuration } from '../../core/setting-text.ts';
import { expandHome } from '../../live/files/text-file.ts';
import { parsePublicKey, PUBLIC_KEY_ADVICE } from '../../live/identity/key-files.ts';
import type { AuthorityFlags, IdentityFlags, IssueFlags } from './identity/actions.ts';

const actions = () => import('./identity/actions.ts');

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
    .action(async (flags: AuthorityFlags) => (await actions()).createAuthority(flags));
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
    .action(async (name: string, flags: IssueFlags) => (await actions()).issue(name, flags));
  identity
    .command('key')
    .description('create NAME.key, and print its entry for an allow list')
    .argument('<name>', 'name of the node')
    .action(async (name: string, flags: IdentityFlags) =>
      (await actions()).createNodeKey(name, flags),
    );
  identity
    .command('show')
    .description('show a certificate, or the public part of a key')
    .argument('<file>', 'certificate or private key')
    .action(async (file: string, flags: IdentityFlags) => (await actions()).show(file, flags));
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

function parseValidity(text: string): number {
  const ms = /[a-z]$/i.test(text) ? Math.round(parseDuration(text) ?? 0) : 0;
  if (ms > 0) return ms;
  throw new InvalidArgumentError('Expected a duration with a unit, such as 12h or 90d.');
}

function parseKeyFlag(text: string): Uint8Array {
  const publicKey = parsePublicKey(text);
  if (publicKey !== undefined) return publicKey;
  throw new UsageError('BAD_OPTION', `--public-key: ${PUBLIC_KEY_ADVICE}`);
}
