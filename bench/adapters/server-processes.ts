import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { joinCluster, type Cluster } from '../../src/entries/hearsay.ts';
import { AppProcess } from '../../test/support/app-process.ts';

/** Web servers in one encrypted cluster with the default preset. Their script calls `runServer`. */
export class ServerProcesses {
  readonly #apps: AppProcess[] = [];
  readonly #args: readonly string[];
  readonly #secret = randomBytes(32).toString('base64');
  #seed: string | undefined;

  constructor(script: string, ...args: string[]) {
    this.#args = ['--expose-gc', join(import.meta.dirname, script), ...args];
  }

  async start(): Promise<{ readonly app: AppProcess; readonly url: string }> {
    const env = { NAME: `server-${this.#apps.length}`, SECRET: this.#secret, SEED: this.#seed };
    const app = new AppProcess(this.#args, { env });
    this.#apps.push(app);
    const [, address, port] = await app.line(/^up (\S+) (\d+)$/);
    this.#seed ??= address;
    return { app, url: `http://127.0.0.1:${port}` };
  }

  async killAll(): Promise<void> {
    await Promise.all(this.#apps.map((app) => app.kill()));
  }
}

/** Runs in a child process, until its parent ends. */
export async function runServer(create: (cluster: Cluster) => Server): Promise<void> {
  process.stdin.resume().on('end', () => process.exit());
  const { NAME: name = '', SECRET: secret, SEED: seed } = process.env;
  const cluster = await joinCluster({
    name,
    secret,
    bind: '127.0.0.1:0',
    seeds: seed ? [seed] : [],
  });
  const http = create(cluster);
  await once(http.listen(0, '127.0.0.1'), 'listening');
  process.stdout.write(`up ${cluster.self.address} ${(http.address() as AddressInfo).port}\n`);
}
