/**
 * Processes with one configuration for all become one cluster, in whichever order they start. Each
 * test has ports of its own, because the seeds must be known before.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ControlClient } from '../../../src/agent/control/control-client.ts';
import { firstLine, Program } from '../../support/program.ts';
import { FakeDns } from '../../live/discovery/fake-dns.ts';

const program = new Program();

/** Nodes a, b and c with consecutive ports. All have the same seeds, each also itself. */
class SameOptions {
  readonly #file: string;
  readonly #port: number;
  readonly #nodes = new Map<string, ControlClient>();

  constructor(port: number, options: object = {}) {
    this.#port = port;
    this.#file = join(program.folder, `${port}.yaml`);
    const seeds = [0, 1, 2].map((i) => `127.0.0.1:${port + i}`);
    const tuning = { reconnectIntervalMs: 300 };
    const all = { seeds, retry: true, startAloneAfterMs: 2000, tuning, ...options };
    writeFileSync(this.#file, JSON.stringify(all)); // YAML contains JSON.
  }

  /** Resolves when the node is up. Its volume remains, and contains its name. */
  async start(name: string, machine = 'abc'.indexOf(name)): Promise<void> {
    const dataDir = join(program.folder, `${this.#port} ${name}`);
    const bind = `127.0.0.1:${this.#port + machine}`;
    const flags = ['--config', this.#file, '--json', '--data-dir', dataDir, '--bind', bind];
    if (!existsSync(dataDir)) flags.push('--name', name);
    const agent = program.spawn(['agent', ...flags]);
    const { socket } = JSON.parse(await firstLine(agent)) as { socket: string };
    this.#nodes.set(name, new ControlClient(socket));
    agent.once('exit', () => this.#nodes.delete(name));
  }

  async stop(name: string): Promise<void> {
    await this.client(name).leave();
    while (this.#nodes.has(name)) await new Promise((resolve) => setTimeout(resolve, 10));
  }

  client(name: string): ControlClient {
    return this.#nodes.get(name)!;
  }

  /** Resolves when each running node lists all of them. */
  async untilComplete(): Promise<void> {
    for (const client of this.#nodes.values()) {
      while ((await client.info()).members !== this.#nodes.size) {
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  }
}

test('one by one, each after the one before is up', async () => {
  const nodes = new SameOptions(24_820);
  for (const name of ['b', 'c', 'a']) await nodes.start(name);
  await nodes.untilComplete();
});

test('one alone, again after the others have left', async () => {
  const nodes = new SameOptions(24_830);
  await nodes.start('b');
  await nodes.start('c');
  await nodes.client('b').set('map', 'limit', 1);
  await nodes.untilComplete();
  await nodes.stop('c');
  await nodes.stop('b');
  await nodes.start('b');
  await nodes.untilComplete();
  expect(await nodes.client('b').get('map', 'limit')).toBe(1);
});

test('before the name server knows any of them', async () => {
  const dns = await FakeDns.open();
  onTestFinished(async () => dns.close());
  const seeds = ['srv:_gossip._tcp.internal'];
  const nodes = new SameOptions(24_840, { seeds, dns: [dns.server], resolveIntervalMs: 200 });
  await Promise.all(['a', 'b', 'c'].map(async (name) => nodes.start(name)));
  const hosts = [0, 1, 2].map((i) => `node.internal:${24_840 + i}`);
  dns.records.set('_gossip._tcp.internal SRV', hosts);
  dns.records.set('node.internal A', ['127.0.0.1']);
  await nodes.untilComplete();
});

test('all at once, then one with its old volume at another address and host name', async () => {
  const nodes = new SameOptions(24_850);
  await Promise.all(['a', 'b', 'c'].map(async (name) => nodes.start(name)));
  await nodes.untilComplete();
  await nodes.stop('b');
  await nodes.start('b', 3);
  await nodes.untilComplete();
});
