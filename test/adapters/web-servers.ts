import { join } from 'node:path';
import { afterEach, beforeAll, expect } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX, ensureBuilt } from '../support/ensure-built.ts';

/**
 * Registers hooks of vitest, and returns a function that starts a script of this folder. The script
 * gets a name and seeds, and prints `up`, the address of its node and its HTTP port.
 */
export function webServers(script: string) {
  const apps: AppProcess[] = [];
  beforeAll(ensureBuilt, BUILD_MS_MAX);
  afterEach(async () => void (await Promise.all(apps.splice(0).map((app) => app.kill()))));
  return async (name: string, ...seeds: string[]) => {
    const app = new AppProcess([join(import.meta.dirname, script), name, ...seeds]);
    apps.push(app);
    const [, address = '', port] = await app.line(/^up (\S+) (\d+)$/);
    return { app, address, url: `http://127.0.0.1:${port}` };
  };
}

export function expectSoon<T>(read: () => T) {
  return expect.poll(() => read(), { timeout: 60_000 });
}
