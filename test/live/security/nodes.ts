import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, assert, vi } from 'vitest';
import { joinCluster } from '../../../src/entries/hearsay.ts';
import type { Cluster, JoinClusterOptions } from '../../../src/entries/hearsay.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

export async function eventually(check: () => unknown): Promise<void> {
  await vi.waitFor(check, { timeout: 60_000 });
}

/** Nodes of the library that form one cluster in each test. Create it at the top of a file. */
export class Nodes {
  readonly folder = temporaryFolder();
  /** Log lines and events of all nodes. */
  log = '';
  readonly #all: Cluster[] = [];

  constructor() {
    afterEach(async () => {
      await Promise.all(this.#all.splice(0).map(async (node) => node.leave()));
      this.log = '';
    });
  }

  file(content: string | Uint8Array, mode = 0o600): string {
    const path = join(this.folder, randomUUID());
    writeFileSync(path, content, { mode });
    return path;
  }

  /** Joins the first node. Resolves when all nodes know the new one. */
  async join(
    name: string,
    options: Partial<JoinClusterOptions>,
    start = joinCluster,
  ): Promise<Cluster> {
    const write = (text: string): void => void (this.log += `${name}: ${text}\n`);
    const logger = { debug: write, info: write, warn: write, error: write };
    const running = this.#all.filter(({ phase }) => phase === 'running');
    const seeds = running.slice(0, 1).map(({ self }) => self.address);
    const defaults = { bind: '127.0.0.1:0', leaveTimeoutMs: 0, logger, seeds };
    const node = await start({ name, ...defaults, ...options });
    this.#all.push(node);
    void (async () => {
      for await (const event of node.events()) write(JSON.stringify(event));
    })();
    for (const { members } of running) {
      await eventually(() => assert.equal(members.get(name)?.nodeId, node.self.nodeId));
    }
    return node;
  }
}
