/** The processes of the ordinary application on one system, and its server. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StepProcess } from '../../test/support/step-process.ts';
import type { SystemName } from '../load/systems/client.ts';
import { packageFolderOf, startServer, SYSTEMS } from '../load/systems/systems.ts';
import { cpuMsOf, rssBytesOf } from '../support/process-costs.ts';
import { nowMs } from '../support/steps.ts';
import type { PeerOptions, PeerSteps } from './application-peer.ts';

/** Size of the ordinary application. */
export const PROCESSES = 4;

/** Sums over all processes, with the server. */
export type Costs = Readonly<Record<'atMs' | 'cpuMs' | 'rssBytes', number>>;

export class Deployment {
  readonly system: SystemName;
  readonly peers: StepProcess<PeerSteps>[] = [];
  readonly #home = mkdtempSync(join(tmpdir(), 'hearsay-'));
  #server: Awaited<ReturnType<typeof startServer>> | undefined;

  /** Starts a deployment for each system, and stops them after `use`. */
  static async run<T>(
    systems: readonly SystemName[],
    use: (deployments: readonly Deployment[]) => Promise<T>,
    processes = PROCESSES,
  ): Promise<T> {
    const all = systems.map((system) => new Deployment(system));
    try {
      for (const one of all) await one.#start(processes);
      return await use(all);
    } finally {
      await Promise.all(all.map((one) => one.#stop()));
    }
  }

  private constructor(system: SystemName) {
    this.system = system;
  }

  ask<Step extends keyof PeerSteps>(step: Step, ...args: Parameters<PeerSteps[Step]>) {
    return Promise.all(this.peers.map((peer) => peer.ask(step, ...args)));
  }

  costs(): Costs {
    const all = [...this.peers, ...(this.#server ? [this.#server] : [])];
    const sum = (costOf: typeof cpuMsOf) =>
      all.reduce((total, one) => total + costOf(one.child), 0);
    return { atMs: nowMs(), cpuMs: sum(cpuMsOf), rssBytes: sum(rssBytesOf) };
  }

  async #start(processes: number): Promise<void> {
    const { server } = SYSTEMS[this.system];
    this.#server = server && (await startServer(server));
    const [folder, redisAddress] = [packageFolderOf(this.system), this.#server?.address];
    for (let index = 0; index < processes; index++) {
      const options: PeerOptions = { index, processes, folder, home: this.#home, redisAddress };
      this.peers.push(new StepProcess(join(import.meta.dirname, 'application-peer.js'), options));
    }
    await this.ask('ready');
  }

  /** Prints the warnings of the processes. They exit when they lose their parent. */
  async #stop(): Promise<void> {
    for (const { errorOutput } of this.peers) process.stderr.write(errorOutput);
    const running = this.peers.filter(({ child }) => child.connected);
    for (const { child } of running) child.disconnect();
    await Promise.all(running.map(({ child }) => once(child, 'exit')));
    await this.#server?.kill();
    rmSync(this.#home, { recursive: true });
  }
}
