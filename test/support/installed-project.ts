/** Projects with packages that are too heavy for every checkout. They live in `.cache`. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** Copies a project to `folder`. Keeps its packages while the lockfile is unchanged. */
export async function installProject(source: string, folder: string): Promise<void> {
  cpSync(source, folder, { recursive: true });
  const lock = readFileSync(join(folder, 'package-lock.json'), 'utf8');
  const stamp = join(folder, 'node_modules/.installed');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lock) return;
  const args = ['ci', '--prefer-offline', '--ignore-scripts', '--no-audit'];
  await promisify(execFile)('npm', args, { cwd: folder });
  writeFileSync(stamp, lock);
}

/** Adds the build of this checkout to the packages of a project. */
export function addHearsay(folder: string): void {
  const target = join(folder, 'node_modules/hearsay');
  rmSync(target, { recursive: true, force: true });
  for (const path of ['package.json', 'dist', 'node_modules/yaml']) {
    cpSync(path, join(target, path), { recursive: true, dereference: true });
  }
}
