/**
 * Runs a scenario with real agents on this machine: processes on loopback with simulated packet
 * loss and latency. The measurements of simulated runs observe it in the same way.
 */
import type { Tags } from '../../../membership/members/member-info.ts';
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createFile } from '../../../live/disk/disk.ts';
import { closeSockets, openSockets } from '../../../live/net/sockets.ts';
import { drawSecret } from '../../../live/net/secret.ts';
import type { Address, HearsayError } from '../../../core/index.ts';
import type { ObservedRun } from '../../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { givenConfig, nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { Instances } from './instances.ts';
import { LiveFaults } from './live-faults.ts';
import { LiveNetwork } from './live-network.ts';
import { LiveNode } from './live-node.ts';

/**
 * Runs a scenario once.
 *
 * @param observe called before the start; the returned function gives the result at the end
 * @param onSecond called every second after the start
 */
export async function runLive<R>(
  scenario: Scenario,
  observe: (run: ObservedRun) => () => R,
  onSecond: () => void = () => {},
): Promise<R> {
  const addresses = await freeAddresses(nodesOf(scenario).length);
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-live-'));
  const run = new LiveRun(scenario, addresses, folder);
  const clean = (): void => {
    run.killAll();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  const exit = (): never => process.exit(ExitCode.Failed);
  process.once('exit', clean);
  for (const signal of SIGNALS) process.once(signal, exit);
  try {
    const result = observe(run);
    await run.play(onSecond);
    return result();
  } finally {
    for (const signal of SIGNALS) process.off(signal, exit);
    process.off('exit', clean);
    clean();
  }
}

/**
 * Returns loopback addresses with ports that are free for UDP and TCP. They aren't ephemeral ones,
 * which any connection of this machine could take while a node is down.
 */
async function freeAddresses(count: number): Promise<Address[]> {
  const addresses = new Set<Address>();
  while (addresses.size < count) {
    try {
      const sockets = await openSockets([{ ip: '127.0.0.1', port: randomInt(...PORTS) }]);
      await closeSockets(sockets);
      addresses.add(sockets.places[0]!);
    } catch (error) {
      if ((error as HearsayError).code !== 'PORT_IN_USE') throw error;
    }
  }
  return [...addresses];
}

interface ScheduledStep {
  readonly atMs: number;
  /** True for a measurement, which follows the faults of the same time. */
  readonly isMeasurement: boolean;
  readonly run: () => unknown;
}

class LiveRun implements ObservedRun {
  readonly hosts: readonly LiveNode[];
  readonly #scenario: Scenario;
  readonly #faults: LiveFaults;
  readonly #listeners = new Set<(host: LiveNode, event: unknown) => void>();
  #schedule: ScheduledStep[] = [];
  #startMs = 0;
  /** Time of the event that is being handled. This process may receive it later. */
  #eventMs: number | undefined;
  #endMs: number | undefined;

  constructor(scenario: Scenario, addresses: readonly Address[], folder: string) {
    this.#scenario = scenario;
    const nodes = nodesOf(scenario);
    const simulated = nodes.map(({ address }, i) => address ?? addressOf(i));
    const realAddress = (address: Address): Address =>
      addresses[simulated.indexOf(address)] ?? address;
    const network = new LiveNetwork(scenario, addresses);
    const shared = {
      folder,
      network: () => network.options,
      instances: new Instances(),
      onEvent: (host: LiveNode, event: object, atMs: number) => {
        this.#eventMs = atMs;
        for (const listener of this.#listeners) listener(host, event);
        this.#eventMs = undefined;
      },
    };
    // In a file, because other users can read the arguments of a process.
    const secretFile = `${folder}/secret`;
    createFile(secretFile, Buffer.from(drawSecret()));
    this.hosts = nodes.map((node, index) => {
      const { name, seeds, tags, ...tuning } = givenConfig(scenario, nodes[0]!, node);
      const { cluster } = node;
      const bind = addresses[index]!;
      const agent = {
        name,
        cluster,
        bind,
        seeds: seeds.map(realAddress),
        secretFile,
        tags: tags as Tags | undefined,
        tuning,
        retry: true,
      };
      return new LiveNode({ ...shared, index, agent });
    });
    this.#faults = new LiveFaults(this.hosts, network, realAddress);
  }

  get elapsedMs(): number {
    return (this.#eventMs ?? this.#endMs ?? now()) - this.#startMs;
  }

  on(listener: (host: LiveNode, event: unknown) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  at(atMs: number, run: () => void): void {
    this.#add({ atMs, isMeasurement: true, run });
  }

  measureTraffic(): { messagesOf(node: number): number; bytesOf(node: number): number } {
    return {
      messagesOf: (node) => this.hosts[node]!.traffic.messages,
      bytesOf: (node) => this.hosts[node]!.traffic.bytes,
    };
  }

  async play(onSecond: () => void): Promise<void> {
    const { untilMs } = this.#scenario;
    const loads = this.#scheduleFaults();
    for (let atMs = 1000; atMs <= untilMs; atMs += 1000) this.at(atMs, onSecond);
    await Promise.all(loads);
    this.#startMs = now();
    await this.#runSteps(untilMs);
    await Promise.all(this.hosts.map(async (host) => !host.isPaused && host.measureTraffic()));
    this.#endMs = now();
  }

  /** Loads the first process of each node. Later ones are loaded shortly before their start. */
  #scheduleFaults(): Promise<void>[] {
    const loads: Promise<void>[] = [];
    for (const [i, { atMs = 0 }] of nodesOf(this.#scenario).entries()) {
      const host = this.hosts[i]!;
      loads.push(host.load());
      this.#add({ atMs, isMeasurement: false, run: async () => host.start() });
    }
    for (const fault of this.#scenario.faults) {
      const { atMs } = fault;
      if (fault.type === 'restart') {
        const host = this.hosts.find(({ name }) => name === fault.node)!;
        const load = async (): Promise<void> => host.load(fault.saved);
        if (atMs < LOAD_MS) loads.push(load());
        else {
          const run = (): void => void load().catch(() => {}); // `start` reports it.
          this.#add({ atMs: atMs - LOAD_MS, isMeasurement: false, run });
        }
      }
      this.#add({ atMs, isMeasurement: false, run: async () => this.#faults.apply(fault) });
    }
    return loads;
  }

  killAll(): void {
    for (const host of this.hosts) host.killAll();
  }

  #add(step: ScheduledStep): void {
    const later = this.#schedule.findIndex((other) => isBefore(step, other));
    this.#schedule.splice(later < 0 ? this.#schedule.length : later, 0, step);
  }

  /** Runs all steps in time. Those of one time run together. */
  async #runSteps(untilMs: number): Promise<void> {
    for (;;) {
      const [first] = this.#schedule;
      const atMs = Math.min(first?.atMs ?? untilMs, untilMs);
      if (atMs > this.elapsedMs) await sleep(atMs - this.elapsedMs);
      if (first === undefined || first.atMs > untilMs) return;
      const count = this.#schedule.findIndex((step) => isBefore(first, step));
      const due = this.#schedule.splice(0, count < 0 ? this.#schedule.length : count);
      await Promise.all(due.map(async ({ run }) => run()));
    }
  }
}

/** The time for all processes of this machine, in milliseconds since 1970. */
function now(): number {
  return performance.timeOrigin + performance.now();
}

function isBefore(a: ScheduledStep, b: ScheduledStep): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && !a.isMeasurement && b.isMeasurement);
}

/** Below the ephemeral ports of Linux, macOS and Windows. */
const PORTS = [10_000, 32_768] as const;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** Time to load a process on a busy machine. */
const LOAD_MS = 5000;
