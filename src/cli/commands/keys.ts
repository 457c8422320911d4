import type { Command } from 'commander';
import type { RotationProgress } from '../../cluster/key-rotation.ts';
import {
  withoutSecretPath,
  checkPathGiven,
  loadTextFile,
  withOptionName,
  withoutComments,
} from '../../live/files/text-file.ts';
import { UsageError } from '../../core/index.ts';
import { listedNames } from '../../core/listed-names.ts';
import { addControlOptions, print, withAgent } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { parseSeconds } from '../flags.ts';
import { writeError, writeLines } from '../output.ts';
import { counted } from '../text/quantities.ts';

interface ChangeFlags extends ControlFlags {
  readonly force?: boolean;
}

interface RotateFlags extends ChangeFlags {
  readonly keyFile?: string;
  readonly timeout: number;
}

export function registerKeys(program: Command): void {
  registerKeygen(program);
  const keys = program.command('keys').description("manage a daemon's encryption keys");
  keys.addHelpText(
    'after',
    `
\`keys rotate\` changes the key of the whole cluster, and rewrites each member's
--secret-file. To do it by hand:
  1. Run \`keys add\` with the new key on every daemon.
  2. Then run \`keys use\` on every daemon.
  3. Then run \`keys remove\` with the old key on every daemon.
  4. Update the key in each daemon's configuration for its next start.
Steps 2 and 3 fail until all other members are ready for them.

An unencrypted daemon has the key \`none\`. Follow the same steps to turn on
encryption.

Fingerprints identify keys and reveal nothing about them.

Examples:
  hearsay keys rotate
  hearsay keygen > new.key
  hearsay keys add < new.key
  hearsay keys use 5f0c1a2b
  hearsay keys remove 90d3e671`,
  );
  registerRotate(keys);
  addControlOptions(keys.command('list'))
    .description('list key fingerprints')
    .action(async (flags: ControlFlags) => {
      const all = await withAgent(flags, async (client) => client.keys());
      const lines = all.map(({ fingerprint, used }) => `${fingerprint}${used ? '  in use' : ''}`);
      print(flags, all, lines);
    });
  addControlOptions(keys.command('add'))
    .description('add a key for decryption')
    .argument('[secret]', 'output of `hearsay keygen` (default: standard input)')
    .action(async (given: string | undefined, flags: ControlFlags) => {
      const secret = given ?? (await loadSecret('-'));
      const fingerprint = await withAgent(flags, async (client) => client.addKey(secret));
      print(flags, { fingerprint }, [`added ${fingerprint}`]);
    });
  addControlOptions(keys.command('use'))
    .description('encrypt with this key from now on')
    .argument('<fingerprint>', 'fingerprint of an added key')
    .option('--force', "even if other members don't have the key")
    .action(async (fingerprint: string, flags: ChangeFlags) => {
      const { unconfirmed } = await withAgent(flags, async (client) =>
        client.useKey(fingerprint, flags.force === true),
      );
      warnAbout(unconfirmed, `has the key ${fingerprint}`);
      print(flags, { used: fingerprint }, [`${fingerprint} is in use`]);
    });
  addControlOptions(keys.command('remove'))
    .description('remove a key, so that messages encrypted with it are rejected')
    .argument('<fingerprint>', 'fingerprint of a key that is not in use')
    .option('--force', 'even if other members are using the key')
    .action(async (fingerprint: string, flags: ChangeFlags) => {
      const { unconfirmed } = await withAgent(flags, async (client) =>
        client.removeKey(fingerprint, flags.force === true),
      );
      warnAbout(unconfirmed, `uses a key other than ${fingerprint}`);
      print(flags, { removed: fingerprint }, [`removed ${fingerprint}`]);
    });
}

function registerRotate(keys: Command): void {
  addControlOptions(keys.command('rotate'))
    .description('replace the key on all members')
    .option('--key-file <path>', 'file with the new key, or - for stdin (default: a random key)')
    .option('--force', 'rotate even if that locks out failed members')
    .option('--timeout <seconds>', 'how long each member has to confirm a step', parseSeconds, 5)
    .addHelpText(
      'after',
      `
Each member saves the new key to its secret file. If one can't, you must pass
the key with --key-file and configure it on that member before its next start.
If the rotation is interrupted, the cluster keeps working and you can rerun it.

Examples:
  hearsay keys rotate
  hearsay keygen > new.key && hearsay keys rotate --key-file new.key`,
    )
    .action(rotate);
}

async function rotate(flags: RotateFlags): Promise<void> {
  const secret = flags.keyFile === undefined ? undefined : await loadKeyFile(flags.keyFile);
  const onProgress = ({ members, step }: RotationProgress): void => {
    if (flags.json !== true) writeLines([`${STEP_TEXTS[step]} ${counted(members, 'member')}`]);
  };
  const options = { secret, force: flags.force, timeoutMs: flags.timeout * 1000, onProgress };
  const result = await withAgent(flags, async (client) => client.rotateKeys(options));
  print(flags, result, [`${result.fingerprint} is now the cluster key`]);
  const warn = (names: readonly string[], what: string): void => {
    if (names.length === 0) return;
    writeError(
      `warning: ${listedNames(names)} ${what} the key: configure it before the next start`,
    );
  };
  warn(result.unsaved, 'could not save');
  warn(result.excluded, 'did not receive');
}

const STEP_TEXTS: Readonly<Record<RotationProgress['step'], string>> = {
  prepare: '1/4 checked',
  install: '2/4 installed the new key on',
  use: '3/4 switched to it on',
  remove: '4/4 removed all other keys on',
};

async function loadKeyFile(path: string): Promise<string> {
  checkPathGiven('--key-file', path);
  const secret = await loadSecret(path).catch((error) => {
    throw withOptionName('--key-file', withoutSecretPath(path, error));
  });
  if (secret !== '') return secret;
  throw new UsageError('BAD_SECRET', `--key-file: ${path} is empty: use \`hearsay keygen\``);
}

async function loadSecret(path: string): Promise<string> {
  return withoutComments(await loadTextFile(path)).join(' ');
}

function warnAbout(unconfirmed: readonly string[], what: string): void {
  if (unconfirmed.length === 0) return;
  writeError(
    `warning: ${listedNames(unconfirmed)} did not report any keys: check that each ${what} ` +
      "(run `hearsay keys list` there, or look at the program's `secret` option)",
  );
}

function registerKeygen(program: Command): void {
  program
    .command('keygen')
    .description('print a new secret key: 32 random bytes in base64')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
When rotating, set HEARSAY_SECRET to the old key to guarantee a compatible new
one. Otherwise, one pair of keys in 255 is rejected.

Examples:
  hearsay keygen > cluster.key && chmod 600 cluster.key
  hearsay agent --secret-file cluster.key --bind 0.0.0.0:7946`,
    )
    .action(async ({ json }: { readonly json?: boolean }) => {
      const { drawSecretBeside, keysIn, parseSecret } = await import('../../live/net/secret.ts');
      const secret = drawSecretBeside(keysIn(process.env['HEARSAY_SECRET'] ?? ''));
      const { fingerprint } = parseSecret(secret);
      process.stdout.write(
        json === true ? `${JSON.stringify({ secret, fingerprint })}\n` : `${secret}\n`,
      );
    });
}
