/** Keyv, its test suite, cache-manager and bentocache. They are too heavy for every checkout. */
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { installProject } from '../support/installed-project.ts';

const FOLDER = resolve('.cache/other-caches');

export async function installOtherCaches(): Promise<void> {
  await installProject('test/adapters/other-caches', FOLDER);
}

// oxlint-disable-next-line typescript/no-explicit-any -- Their types are not in the checkout.
export async function importOtherCache<Module = any>(name: string): Promise<Module> {
  const url = pathToFileURL(join(FOLDER, 'packages.mjs')).href;
  return ((await import(url)) as { load(name: string): Promise<Module> }).load(name);
}
