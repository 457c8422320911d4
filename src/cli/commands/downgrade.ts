import type { Command } from 'commander';
import { expandHome } from '../../live/files/text-file.ts';
import { print } from '../control/control-options.ts';

export function registerDowngrade(program: Command): void {
  program
    .command('downgrade')
    .description('let the previous release open a signed data directory')
    .argument('<data-dir>', 'data directory of a stopped node', expandHome)
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (path: string, flags: { readonly json?: boolean }) => {
      const { downgradeDataDir } = await import('../../live/disk/downgrade.ts');
      const { changed, unsignedKeys } = await downgradeDataDir(path);
      const lines = changed
        ? [`${path} is now in format 1`, ...adviceFor(unsignedKeys)]
        : [`${path} is already in format 1`];
      print(flags, { path, format: 1, changed, unsignedKeys }, lines);
    });
}

function adviceFor(unsignedKeys: number): string[] {
  const unsigned = `map keys without a signature: ${unsignedKeys}`;
  return [
    'Start the previous release with the same identity and trust. It will erase:',
    `- ${unsigned}${unsignedKeys > 0 ? ', unless the role may write them' : ''}`,
    '- map keys whose writer it does not trust. To count them, start this release,',
    '  look for the warning "stored map keys set aside", then rerun this command.',
    'A release that does not support identities erases everything.',
  ];
}

const HELP = `
No records are changed. Starting this release again undoes the downgrade.

Example:
  hearsay downgrade /var/lib/hearsay`;
