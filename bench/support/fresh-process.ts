import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Runs a script of `bench/` with an empty heap and no compiled code. Returns its JSON. */
export function inFreshProcess(script: string, ...args: readonly (string | number)[]): unknown {
  const flags = ['--expose-gc', '--max-old-space-size=6000'];
  const command = [...flags, join(import.meta.dirname, '..', script), ...args.map(String)];
  return JSON.parse(execFileSync(process.execPath, command, { encoding: 'utf8' }));
}
