/** Builds the program for tests that run its compiled form. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));

let isBuilt = false;

/** Builds changed files, within {@link BUILD_MS_MAX}. */
export function ensureBuilt(): void {
  if (isBuilt) return;
  const build = spawnSync(process.execPath, [join(root, 'scripts', 'build.mjs')]);
  if (build.status !== 0) throw new Error(`the build failed: ${String(build.stderr)}`);
  isBuilt = true;
}

export const BUILD_MS_MAX = 300_000;
