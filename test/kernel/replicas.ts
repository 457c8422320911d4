/** Containers that run one program, as a platform keeps them: a process that ends starts again. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { History } from '../recipes/history.ts';
import type { AppProcess } from '../support/app-process.ts';
import type { Container, Verdict } from './container-network.ts';

export interface Program {
  /** Arguments of Node.js. */
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The place of one process. */
export type Slot = Pick<Container, 'hostname' | 'ip' | 'start' | 'block'>;

/** Provides the slots, as a `ContainerNetwork` does. */
export interface Platform {
  add(staleMs: number): Promise<Slot>;
  remove(slot: Slot, listedForMs: number): Promise<void>;
  close(): Promise<void>;
}

export type IsCut = (from: Slot, to: Slot) => boolean;

export class Replicas {
  /** What the containers run that are added from now on. */
  program: Program;
  readonly #platform: Platform;
  readonly #history: History;
  readonly #processes = new Map<Slot, AppProcess>();
  readonly #removed = new WeakSet<Slot>();
  #isCut: IsCut = () => false;
  #verdict: Verdict = 'drop';
  /** Changes of the firewalls and removals, which must not overlap. */
  #changes: Promise<unknown> = Promise.resolve();

  constructor(platform: Platform, history: History, program: Program) {
    this.#platform = platform;
    this.#history = history;
    this.program = program;
  }

  /** The oldest is first. */
  get all(): Slot[] {
    return [...this.#processes.keys()];
  }

  pidOf(container: Slot): number {
    return this.#processes.get(container)!.child.pid!;
  }

  /** @param staleMs age of the answers that the new container gets from the name server */
  async add(staleMs = 0): Promise<Slot> {
    const container = await this.#platform.add(staleMs);
    void this.#keepRunning(container);
    await this.cut(this.#isCut, this.#verdict);
    return container;
  }

  /** Does nothing while the container waits for its restart. */
  signal(container: Slot, signal: NodeJS.Signals): void {
    const { exitCode, signalCode, pid } = this.#processes.get(container)!.child;
    if (exitCode === null && signalCode === null) this.#history.signal(pid!, signal);
  }

  /** Resolves with the exit code. The name lists the container at least until its process ends. */
  async remove(container: Slot, signal: NodeJS.Signals, listedForMs = 0): Promise<number | null> {
    this.#removed.add(container);
    this.signal(container, signal);
    const code = await this.#processes.get(container)!.ended();
    await this.#change(async () => {
      this.#processes.delete(container);
      await this.#platform.remove(container, listedForMs);
    });
    return code;
  }

  /** Blocks the packets of these links and no others, also of containers that are added later. */
  async cut(isCut: IsCut, verdict: Verdict = 'drop'): Promise<void> {
    this.#isCut = isCut;
    this.#verdict = verdict;
    await this.#change(async () => {
      const { all } = this;
      const blocked = (to: Slot) =>
        all.filter((from) => from !== to && isCut(from, to)).map(({ ip }) => ip);
      await Promise.all(all.map(async (to) => to.block(blocked(to), verdict)));
    });
  }

  async close(): Promise<void> {
    await Promise.all(this.all.map(async (container) => this.remove(container, 'SIGKILL')));
    await this.#platform.close();
  }

  async #change(apply: () => Promise<void>): Promise<void> {
    this.#changes = this.#changes.then(apply);
    await this.#changes;
  }

  async #keepRunning(container: Slot): Promise<void> {
    const { args, cwd, env } = this.program;
    while (!this.#removed.has(container)) {
      const started = container.start(args, cwd, { ...this.#history.env, ...env });
      this.#processes.set(container, started);
      this.#history.note(`starts in ${container.hostname} at ${container.ip}`, started.child.pid);
      await started.ended();
      await sleep(RESTART_MS);
    }
  }
}

const RESTART_MS = 1000;
