import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Path of the packed package. CI packs it once for all tests; elsewhere it goes into `folder`. */
export function packedPackage(folder: string): string {
  const shared = process.env['PACKED_HEARSAY'];
  if (shared !== undefined) return shared;
  const args = ['pack', '--ignore-scripts', '--silent', '--pack-destination', folder];
  return join(folder, execFileSync('npm', args, { encoding: 'utf8' }).trim().split('\n').at(-1)!);
}
