/** Commands that we print for users to paste into their shell. */
import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';

/** Replaces the `hearsay` at the start of a command if the user's shell wouldn't find us by it. */
export function pasteable(command: string): string {
  return command.replace(/^hearsay\b/, () => programCall());
}

export function shellWord(text: string): string {
  if (/^[\p{L}\w./:-]+$/u.test(text)) return text;
  return process.platform === 'win32' ? `"${text}"` : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

function programCall(): string {
  const { env } = process;
  const program = process.argv[1];
  if (program === undefined || !existsSync(program)) return 'hearsay';
  // For a script, npm changes the directory, and extends the PATH beyond that of the shell.
  const isScript = env['npm_lifecycle_event'] !== undefined;
  const found = (env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => !(isScript && folder.includes('node_modules')))
    .map((folder) => join(folder, 'hearsay'))
    .find((path) => existsSync(path));
  if (found !== undefined && realpathSync(found) === realpathSync(program)) return 'hearsay';
  const path = relative((isScript && env['INIT_CWD']) || process.cwd(), program);
  return `node ${shellWord(path.length < program.length ? path : program)}`;
}
