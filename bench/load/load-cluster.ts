/** Application processes on loopback that do one work with one system, and their broker. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { median, quantile, sorted } from '../../src/lab/basics/statistics.ts';
import { StepProcess } from '../../test/support/step-process.ts';
import type { RealProgram } from '../../test/systems/live/program-process.ts';
import { cpuMsOf } from '../support/process-costs.ts';
import { profile } from '../support/steps.ts';
import type { PeerSteps } from './load-peer.ts';
import type { ClientOptions, SystemName } from './systems/client.ts';
import { packageFolderOf, startServer, SYSTEMS } from './systems/systems.ts';
import { CALLED, USERS, WINDOWS, type Pause, type Work } from './works.ts';

/** Sums over all processes. */
export type Counts = ReturnType<PeerSteps['counts']>;

export interface Round {
  /** Operations, divided by the time until the last receiver had the last one. */
  readonly perSecond: number;
  /** CPU time of all processes and the broker for one operation. */
  readonly cpuMicros: number;
  /** Median time until a listener of another process runs. NaN at the full rate. */
  readonly delayMs: number;
  readonly delayP99Ms: number;
}

export class LoadCluster {
  readonly system: SystemName;
  readonly #work: Work;
  readonly #peers: StepProcess<PeerSteps>[] = [];
  #server: RealProgram | undefined;

  /** Call `start`, and `stop` even if that fails. */
  constructor(system: SystemName, work: Work) {
    this.system = system;
    this.#work = work;
  }

  async start(processes: number): Promise<void> {
    const [system, work] = [this.system, this.#work];
    const { server: serverKind } = SYSTEMS[system];
    const server = serverKind && (await startServer(serverKind));
    this.#server = server;
    const secret = randomBytes(32).toString('base64');
    const common = { system, work, processes, secret, folder: packageFolderOf(system) };
    const startPeer = (address: string | undefined): void => {
      const options: ClientOptions = { ...common, address, index: this.#peers.length };
      this.#peers.push(new StepProcess(join(import.meta.dirname, 'load-peer.js'), options));
    };
    startPeer(server?.address);
    const address = await this.#peers[0]!.ask('address');
    while (this.#peers.length < processes) startPeer(address);
    await Promise.all(this.#peers.map((peer) => peer.ask('open')));
    const window = WINDOWS[work.kind];
    // It ends with the processes. If one of them fails, the round reports it.
    if (window !== undefined) this.#confirmEvery(window / 4).catch(() => {});
  }

  /** Sends for some time, or the burst of the work. Then waits until all have all. */
  async round(seconds: number, pause: Pause = 0): Promise<Round> {
    const before = await this.counts();
    const startMs = performance.now();
    const delaysMs = await this.#within(seconds + DRAIN_SECONDS_MAX, this.#run(seconds, pause));
    const tookMs = performance.now() - startMs;
    const counts = combined([await this.counts(), before], (now, earlier) => now - earlier);
    const operations = counts.sent * (this.#work.kind === 'emits' ? USERS : 1);
    return {
      perSecond: (1000 * operations) / tookMs,
      cpuMicros: (1000 * counts.cpuMs) / operations,
      delayMs: median(sorted(delaysMs)),
      delayP99Ms: quantile(sorted(delaysMs), 0.99),
    };
  }

  /** Counts since the start. The CPU time includes the broker. */
  async counts(): Promise<Counts> {
    const all = await Promise.all(this.#peers.map((peer) => peer.ask('counts')));
    const sums = combined(all, (sum, value) => sum + value);
    return { ...sums, cpuMs: sums.cpuMs + (this.#server ? cpuMsOf(this.#server.child) : 0) };
  }

  /** Memory of the largest process. It collects garbage in all. */
  async memory(): Promise<ReturnType<PeerSteps['memory']>> {
    return combined(await Promise.all(this.#peers.map((peer) => peer.ask('memory'))), Math.max);
  }

  /** Starts to profile all processes, if there is a folder. Returns the function that saves. */
  profile(folder: string | undefined, name: string): Promise<() => Promise<unknown>> {
    return profile(this.#peers, folder, `${name}-${this.system}`);
  }

  /** Prints the warnings of the processes. */
  async stop(): Promise<void> {
    for (const { errorOutput } of this.#peers) process.stderr.write(errorOutput);
    await Promise.all(this.#peers.map((peer) => peer.kill()));
    await this.#server?.kill();
  }

  /** Resolves with the delays at all but the first process, whose own messages need no network. */
  async #run(seconds: number, pause: Pause): Promise<number[]> {
    const senders = this.#peers.slice(0, this.#work.doAllSend ? undefined : 1);
    const receivers = this.#work.kind === 'calls' ? [this.#peers[CALLED]!] : this.#peers;
    const sent = await Promise.all(senders.map((peer) => peer.ask('send', seconds, pause)));
    return (await Promise.all(receivers.map((peer) => peer.ask('receive', sent)))).slice(1).flat();
  }

  /** Tells the sender how many messages all have, on a path that is not part of the system. */
  async #confirmEvery(messages: number): Promise<never> {
    for (let count = messages; ; count += messages) {
      await Promise.all(this.#peers.map((peer) => peer.ask('reach', count)));
      await this.#peers[0]!.ask('confirm', count);
    }
  }

  async #within<T>(seconds: number, running: Promise<T>): Promise<T> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<'late'>((resolve) => {
      timer = setTimeout(resolve, seconds * 1000, 'late');
    });
    const result = await Promise.race([running, late]).finally(() => clearTimeout(timer));
    if (result !== 'late') return result;
    const all = await Promise.all(this.#peers.map((peer) => peer.ask('counts')));
    const listed = (key: keyof Counts): string => all.map((counts) => counts[key]).join(', ');
    const counts = `sent ${listed('sent')}; received ${listed('received')}`;
    throw new Error(`${this.system}, ${this.#work.title}: messages are lost: ${counts}`);
  }
}

/** Reduces each field of the records. */
function combined<T extends Record<keyof T, number>>(
  records: readonly T[],
  combine: (a: number, b: number) => number,
): T {
  const keys = Object.keys(records[0]!) as (keyof T)[];
  const valueOf = (key: keyof T) =>
    records.map((record): number => record[key]).reduce((a, b) => combine(a, b));
  return Object.fromEntries(keys.map((key) => [key, valueOf(key)])) as T;
}

/** A message that has not arrived this long after a round counts as lost. */
const DRAIN_SECONDS_MAX = 60;
