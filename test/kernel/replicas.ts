/** Containers that run one program, as a platform keeps them: a process that ends starts again. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { History } from '../recipes/history.ts';
import type { AppProcess } from '../support/app-process.ts';
import type { Container, ContainerNetwork } from './container-network.ts';

export interface Program {
  /** Arguments of Node.js. */
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

export type IsCut = (from: Container, to: Container) => boolean;

export class Replicas {
  /** What the containers run that are added from now on. */
  program: Program;
  readonly #network: ContainerNetwork;
  readonly #history: History;
  readonly #processes = new Map<Container, AppProcess>();
  readonly #removed = new WeakSet<Container>();
  #isCut: IsCut = () => false;
  /** Changes of the firewalls and removals, which must not overlap. */
  #changes: Promise<unknown> = Promise.resolve();

  constructor(network: ContainerNetwork, history: History, program: Program) {
    this.#network = network;
    this.#history = history;
    this.program = program;
  }

  /** The oldest is first. */
  get all(): Container[] {
    return [...this.#processes.keys()];
  }

  pidOf(container: Container): number {
    return this.#processes.get(container)!.child.pid!;
  }

  /** @param staleMs age of the answers that the new container gets from the name server */
  async add(staleMs = 0): Promise<Container> {
    const container = await this.#network.add(staleMs);
    void this.#keepRunning(container);
    await this.cut(this.#isCut);
    return container;
  }

  /** Does nothing while the container waits for its restart. */
  signal(container: Container, signal: NodeJS.Signals): void {
    const { exitCode, signalCode, pid } = this.#processes.get(container)!.child;
    if (exitCode === null && signalCode === null) this.#history.signal(pid!, signal);
  }

  /** Resolves with the exit code. The name lists the container at least until its process ends. */
  async remove(
    container: Container,
    signal: NodeJS.Signals,
    listedForMs = 0,
  ): Promise<number | null> {
    this.#removed.add(container);
    this.signal(container, signal);
    const code = await this.#processes.get(container)!.ended();
    await this.#change(async () => {
      this.#processes.delete(container);
      await this.#network.remove(container, listedForMs);
    });
    return code;
  }

  /** Drops the packets of these links and no others, also of containers that are added later. */
  async cut(isCut: IsCut): Promise<void> {
    this.#isCut = isCut;
    await this.#change(async () => {
      const { all } = this;
      const dropped = (to: Container) => all.filter((from) => from !== to && isCut(from, to));
      await Promise.all(all.map(async (to) => to.dropFrom(dropped(to))));
    });
  }

  async close(): Promise<void> {
    await Promise.all(this.all.map(async (container) => this.remove(container, 'SIGKILL')));
    await this.#network.close();
  }

  async #change(apply: () => Promise<void>): Promise<void> {
    this.#changes = this.#changes.then(apply);
    await this.#changes;
  }

  async #keepRunning(container: Container): Promise<void> {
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
