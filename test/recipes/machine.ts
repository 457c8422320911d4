/** A machine of one user, with a copy of `examples/app`. It shares nothing with other tests. */
import { cpSync, mkdirSync, mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { AppProcess } from '../support/app-process.ts';
import { oneMachineEnv } from '../support/own-home.ts';
import { History } from './history.ts';

export class Machine {
  /** Outside of the checkout, because the path of a socket must be short. */
  readonly home = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
  readonly history = new History(this.home);
  /** Inside of the checkout, where the application finds its packages. */
  readonly app: string;
  readonly #processes: AppProcess[] = [];

  constructor() {
    mkdirSync('.cache/recipes', { recursive: true });
    this.app = mkdtempSync(resolve('.cache/recipes/app-'));
    cpSync('examples/app', this.app, { recursive: true });
  }

  /** Starts Node.js. Its servers listen on loopback. */
  start(args: readonly string[], env: NodeJS.ProcessEnv = {}, cwd = this.app): AppProcess {
    const started = new AppProcess(args, {
      cwd,
      env: { ...oneMachineEnv(this.home), ...this.history.env, HOST: '127.0.0.1', ...env },
    });
    this.#processes.push(started);
    return started;
  }

  /** Sends SIGTERM, because some of the processes must end their children. */
  async close(): Promise<void> {
    await Promise.all(this.#processes.map(async (each) => each.kill('SIGTERM')));
    // The daemon of pm2 may still write after `pm2 kill` has ended.
    for (const folder of [this.home, this.app])
      await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  }
}
