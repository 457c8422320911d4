/** Builds the released program from its commit. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/ensure-built.ts';

/** Version 0.1.0. */
const COMMIT = 'ae56019';

/** True if the checkout has the released commit. A shallow clone lacks it. */
export function hasReleasedCommit(checkout = root): boolean {
  const found = spawnSync('git', ['cat-file', '-e', `${COMMIT}^{commit}`], { cwd: checkout });
  return found.status === 0;
}

/** Builds the released commit once for each checkout. Returns the path of its program. */
export function buildReleased(checkout = root): string {
  const folder = join(checkout, '.cache', `released-${COMMIT}`);
  const main = join('dist', 'cli', 'main.js');
  if (existsSync(join(folder, main))) return join(folder, main);
  const draft = `${folder}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  const sources = execFileSync('git', ['archive', COMMIT], { cwd: checkout, maxBuffer: 2 ** 28 });
  execFileSync('tar', ['-x', '-C', draft], { input: sources });
  symlinkSync(join(checkout, 'node_modules'), join(draft, 'node_modules'));
  const tsc = join(checkout, 'node_modules', 'typescript', 'bin', 'tsc');
  execFileSync(process.execPath, [tsc, '-b', 'tsconfig.build.json'], { cwd: draft });
  rmSync(folder, { recursive: true, force: true });
  renameSync(draft, folder);
  return join(folder, main);
}
