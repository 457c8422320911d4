/** Processes of `agent.mjs` that form one cluster on loopback, each with a build of its choice. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DiscoveryOptions } from '../../src/entries/hearsay.ts';
import { History, monotonicMs, type Entry } from '../recipes/history.ts';
import { oneMachineEnv } from '../support/own-home.ts';
import { StepProcess } from '../support/step-process.ts';

/** The folder of a built package. */
export type Build = string;
export const CURRENT: Build = process.cwd();

/** A call whose handler runs until it's released. */
export interface Call {
  readonly id: string;
  readonly timeoutMs: number;
  readonly payloadBytes?: number;
  readonly resultBytes?: number;
  readonly isCancellable?: boolean;
  /** The handler calls this member after it's released. */
  readonly nextMember?: string;
}

interface Steps {
  ready(): { name: string; address: string };
  knows(names: readonly string[]): boolean;
  hasWorkers(names: readonly string[]): boolean;
  phase(): string;
  /** Returns false if the call fails. */
  ping(to: string): boolean;
  /** Doesn't wait for the results. */
  call(to: string, calls: readonly Call[]): void;
  cancel(id: string): void;
  release(ids: readonly string[]): void;
  /** Joins the ring of workers. */
  work(): void;
  /** Sends requests to the ring at a steady rate. */
  startTraffic(): void;
  /** Waits for the open requests. */
  stopTraffic(): void;
  /** Logs the workers' events from now on. */
  observe(): void;
  /** Logs the map and ledger entries that it hasn't logged yet. */
  audit(): void;
  /** Logs its counts of rejected input, which it also does after leaving. */
  logRejections(): void;
}

export interface Agent extends Pick<StepProcess<Steps>, 'ask'> {
  readonly name: string;
  readonly address: string;
  readonly pid: number;
}

/** An entry of the form `verb id detail`. */
export interface Line extends Entry {
  readonly id: string;
  readonly detail: string;
}

export function linesOf(entries: readonly Entry[], verb: string): Line[] {
  return entries.flatMap((entry) => {
    const [first, id = '', ...rest] = entry.text.split(' ');
    return first === verb ? [{ ...entry, id, detail: rest.join(' ') }] : [];
  });
}

type OptionsOf = (name: string) => DiscoveryOptions;

export class Team {
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
  readonly history = new History(this.#folder);
  readonly #processes: StepProcess<Steps>[] = [];
  readonly #members = new Set<Agent>();
  readonly #optionsOf: OptionsOf;

  /** Runs a story, and then kills its processes. */
  static async run<T>(story: (team: Team) => Promise<T>, optionsOf?: OptionsOf): Promise<T> {
    const team = new Team(optionsOf);
    try {
      return await story(team);
    } finally {
      await Promise.all(team.#processes.map(async (each) => each.kill()));
      rmSync(team.#folder, { recursive: true, force: true });
    }
  }

  private constructor(optionsOf: OptionsOf = () => ({})) {
    this.#optionsOf = optionsOf;
  }

  /**
   * Resolves when the new process and the other members know each other.
   *
   * @param name without it, the process uses discovery, which also provides a lock referee
   */
  async start(build: Build, name?: string): Promise<Agent> {
    const seeds = [...this.#members].map(({ address }) => address);
    const options = name && { name, seeds, ...NAMED_OPTIONS, ...this.#optionsOf(name) };
    const folder = this.#folder;
    const child = new StepProcess<Steps>(
      resolve('test/calls/agent.mjs'),
      { build, folder, options },
      { ...oneMachineEnv(folder), ...this.history.env },
    );
    this.#processes.push(child);
    const agent = {
      ...(await child.ask('ready')),
      pid: child.child.pid!,
      ask: child.ask.bind(child),
    };
    this.#members.add(agent);
    await this.untilConverged();
    return agent;
  }

  /** Sends SIGTERM, and waits until the process has left and exited. */
  async stop(agent: Agent): Promise<void> {
    this.#members.delete(agent);
    this.history.signal(agent.pid, 'SIGTERM');
    await this.history.until(`the exit of ${agent.name}`, () =>
      this.lines('exits').some(({ pid }) => pid === agent.pid),
    );
  }

  /** Stops a process for at least `ms` and until `meanwhile` is done. Waits for its return. */
  async freeze(agent: Agent, ms: number, meanwhile: () => Promise<void>): Promise<void> {
    this.history.signal(agent.pid, 'SIGSTOP');
    await Promise.all([sleep(ms), meanwhile()]);
    this.history.signal(agent.pid, 'SIGCONT');
    await this.untilConverged();
  }

  async untilConverged(): Promise<void> {
    await this.history.until('all members to know each other', async () => {
      const members = [...this.#members];
      const names = members.map(({ name }) => name);
      return (await Promise.all(members.map(async (one) => one.ask('knows', names)))).every(
        Boolean,
      );
    });
  }

  async untilDeclaredDead({ name }: Agent, by: Agent): Promise<void> {
    await this.history.until(`${by.name} to declare ${name} dead`, () =>
      this.lines('member-failed').some(({ id, pid }) => id === name && pid === by.pid),
    );
  }

  /** Makes a call. Messages keep their order, so all earlier ones have then been handled. */
  async roundTrip(from: Agent, to: Agent): Promise<void> {
    await this.history.until(`a reply from ${to.name}`, async () => from.ask('ping', to.name));
  }

  /** Waits until each of these calls has a line with this verb, and returns the lines. */
  async untilEach(verb: string, ids: readonly string[]): Promise<Line[]> {
    return this.history.until(`"${verb}" for ${ids.join()}`, () => {
      const all = this.lines(verb);
      const lines = ids.flatMap((id) => all.find((line) => line.id === id) ?? []);
      return lines.length === ids.length && lines;
    });
  }

  /** Waits for something that a faulty build may never deliver, for as long as it progresses. */
  async settle(countMissing: () => number | Promise<number>): Promise<void> {
    let [least, endMs] = [Infinity, Infinity];
    for (; monotonicMs() < endMs; await sleep(200)) {
      const missing = await countMissing();
      if (missing === 0) return;
      if (missing < least) [least, endMs] = [missing, monotonicMs() + STALL_MS_MAX];
    }
  }

  lines(verb: string): Line[] {
    return linesOf(this.history.entries, verb);
  }

  /** Warnings, crashes and counts of rejected input of all processes. Call it once, at the end. */
  async complaints(): Promise<string[]> {
    await Promise.all([...this.#members].map(async (agent) => agent.ask('logRejections')));
    const logged = this.history.matching(/^(warns:|throws:|rejects) /).map(({ text }) => text);
    const printed = this.#processes.map(({ errorOutput }) => errorOutput).filter(Boolean);
    return [...logged, ...printed];
  }
}

const NAMED_OPTIONS = { bind: '127.0.0.1:0', joinTimeoutMs: 60_000 };
/** Far above any pause that a busy machine causes. */
const STALL_MS_MAX = 15_000;
