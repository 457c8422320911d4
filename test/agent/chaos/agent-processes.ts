/** Agents in processes, each with a data directory, all with the same key. */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ControlClient } from '../../../src/agent/control/control-client.ts';
import type { AgentInfo } from '../../../src/entries/client.ts';
import { freePorts } from '../../systems/live/program-process.ts';

const main = join(process.cwd(), 'dist', 'cli', 'main.js');
const JOINED_MS_MAX = 60_000;

export class AgentProcesses {
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  readonly #ports: readonly number[];
  readonly #running: (ChildProcess | undefined)[];
  readonly #secret = randomBytes(32).toString('base64');

  /** Starts `count` agents. The first three are the seeds. */
  static async start(count: number): Promise<AgentProcesses> {
    const agents = new AgentProcesses(await freePorts(count));
    for (let agent = 0; agent < count; agent++) agents.restart(agent);
    return agents;
  }

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.#running = ports.map(() => undefined);
  }

  get count(): number {
    return this.#ports.length;
  }

  /** Restarts an agent with the same address and data directory. */
  restart(agent: number): void {
    this.kill(agent);
    const flags = ['--name', nameOf(agent), '--cluster', 'chaos', '--bind', this.#address(agent)];
    flags.push('--socket', this.#socket(agent), '--retry', '--log', 'error');
    flags.push('--data-dir', join(this.#folder, `${nameOf(agent)}.data`));
    const seeds = [0, 1, 2].filter((seed) => seed !== agent && seed < this.count);
    if (seeds.length > 0) flags.push('--join', ...seeds.map((seed) => this.#address(seed)));
    this.#running[agent] = spawn(process.execPath, [main, 'agent', ...flags], {
      stdio: ['ignore', 'ignore', 'inherit'],
      env: { ...process.env, HEARSAY_SECRET: this.#secret },
    });
  }

  kill(agent: number): void {
    this.#running[agent]?.kill('SIGKILL');
    this.#running[agent] = undefined;
  }

  stop(agent: number): void {
    this.#running[agent]?.kill('SIGSTOP');
  }

  resume(agent: number): void {
    this.#running[agent]?.kill('SIGCONT');
  }

  /** Agents with a process, including paused ones. */
  get alive(): number[] {
    return this.#running.flatMap((process, agent) => (process === undefined ? [] : [agent]));
  }

  async info(agent: number): Promise<AgentInfo> {
    return new ControlClient(this.#socket(agent)).info();
  }

  /** Errors in the member lists of running agents. Empty if each lists exactly the running ones. */
  async viewErrors(): Promise<string[]> {
    const { alive } = this;
    const wanted = alive.map((agent) => `${nameOf(agent)} ${this.#address(agent)} alive`);
    const found = await Promise.all(alive.map(async (agent) => this.#viewErrorsOf(agent, wanted)));
    return found.flat();
  }

  async #viewErrorsOf(agent: number, wanted: readonly string[]): Promise<string[]> {
    try {
      const members = await new ControlClient(this.#socket(agent)).members();
      const seen = members.map(({ name, address, status }) => `${name} ${address} ${status}`);
      const say = (what: string) => (line: string) => `${nameOf(agent)} ${what} ${line}`;
      return [
        ...wanted.filter((line) => !seen.includes(line)).map(say('lacks')),
        ...seen.filter((line) => !wanted.includes(line)).map(say('has')),
      ];
    } catch (error) {
      return [`${nameOf(agent)}: ${(error as Error).message}`];
    }
  }

  /** Number of open descriptors; undefined if the system does not show it. */
  handles(agent: number): number | undefined {
    const pid = this.#running[agent]?.pid;
    try {
      return readdirSync(`/proc/${pid}/fd`).length;
    } catch {
      return undefined;
    }
  }

  async close(): Promise<void> {
    const ended = this.#running.map(async (process) => {
      if (process?.exitCode === null) await once(process, 'exit');
    });
    for (let agent = 0; agent < this.count; agent++) this.kill(agent);
    await Promise.all(ended);
    rmSync(this.#folder, { recursive: true });
  }

  /** Waits until all member lists are correct. Returns the time in ms, or the remaining errors. */
  async untilAgreed(timeoutMs = JOINED_MS_MAX): Promise<number | string[]> {
    const begun = performance.now();
    for (;;) {
      const wrongs = await this.viewErrors();
      const took = performance.now() - begun;
      if (wrongs.length === 0) return took;
      if (took > timeoutMs) return wrongs;
      await pause(POLL_MS);
    }
  }

  #address(agent: number): string {
    return `127.0.0.1:${this.#ports[agent]}`;
  }

  #socket(agent: number): string {
    return join(this.#folder, `${nameOf(agent)}.sock`);
  }
}

const POLL_MS = 250;

function nameOf(agent: number): string {
  return `agent-${agent}`;
}
