import { withoutErrors } from '../../cluster/events/logger.ts';
import { Cluster } from '../../cluster/cluster.ts';
import type { Io, Program } from '../../cluster/io.ts';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { Xoshiro128 } from '../../core/index.ts';
import type { VirtualClockDriver } from './virtual-clock-driver.ts';
import type { WorldLog, LogLine } from './world-log.ts';
import type { Machine } from './machine.ts';
import { normalizeOptions, parseRole, type RoleOption } from './node-options.ts';
import { MachineClock, type WorldClock } from './machine-clock.ts';
import { ProgramRun } from './program-run.ts';
import { SimulatedPlatform, type WorldNames } from './simulated-platform.ts';
import type { Role } from '../../membership/trust/certificate.ts';

/** A program on its own simulated machine, returned by `world.start`. */
export interface Process {
  /** The name passed to `world.start`. */
  readonly name: string;
  /** The machine's IP address. Other processes can also reach it by the process name. */
  readonly ip: string;
  /** The process's current state. */
  readonly state: 'running' | 'paused' | 'down';
  /** Number of times the program has been started. */
  readonly runs: number;
  /** Lines logged by the program and its nodes, in all runs. */
  readonly log: readonly LogLine[];
}

/** Options for `world.start`. */
export interface StartOptions {
  /** The machine's zone, for per-zone latencies. */
  readonly zone?: string;
  /**
   * If the program throws, restarts it after this many ms, like a supervisor. Default: a program
   * that throws fails the test.
   */
  readonly restartAfterMs?: number;
  /** Gives this program's nodes signed identities with this role. `true` grants all permissions. */
  readonly identity?: RoleOption;
}

export interface ProcessContext extends WorldNames {
  readonly seed: number;
  readonly clock: WorldClock;
  readonly driver: VirtualClockDriver;
  readonly worldLog: WorldLog;
  /** Called if a program or listener throws and no supervisor restarts the process. */
  readonly onError: (what: string, error: unknown) => void;
  /** Called if a program throws and a supervisor restarts the process. */
  readonly onExit: (process: string, restartAfterMs: number) => void;
}

export class SimulatedProcess implements Process {
  readonly machine: Machine;
  readonly clock: MachineClock;
  readonly #program: Program;
  readonly #options: StartOptions;
  readonly #role: Role | undefined;
  readonly #context: ProcessContext;
  #run: ProgramRun | undefined;
  /** The nodes that have joined in this run. */
  #clusters: Cluster[] = [];
  #isPaused = false;
  #runs = 0;

  constructor(machine: Machine, program: Program, options: StartOptions, context: ProcessContext) {
    this.machine = machine;
    this.clock = new MachineClock(context.clock);
    this.#program = program;
    this.#options = options;
    this.#role = parseRole(options.identity);
    this.#context = context;
  }

  get name(): string {
    return this.machine.name;
  }

  get ip(): string {
    return this.machine.ip;
  }

  get state(): Process['state'] {
    if (this.#run === undefined) return 'down';
    return this.#isPaused ? 'paused' : 'running';
  }

  get runs(): number {
    return this.#runs;
  }

  get log(): readonly LogLine[] {
    return this.#context.worldLog.lines.filter(({ by }) => by === this.name);
  }

  /** Calls the program as the next event. */
  start(): void {
    const run = new ProgramRun(this.clock, this.#context.driver);
    this.#run = run;
    this.#runs++;
    const io = this.#createIo(run, this.#runs);
    run.after(0, () => {
      this.#callProgram(io).catch((error: unknown) => this.#handleError(run, error));
    });
  }

  /** Lets its nodes leave, and then calls `exit`, unless the run has ended by then. */
  leave(exit: () => void): void {
    const run = this.#run;
    run?.after(0, () => {
      const left = Promise.all(this.#clusters.map((cluster) => cluster.leave()));
      void left.then(() => run.after(0, exit));
    });
  }

  /** Ends the run. The nodes of the process have ended before. */
  end(why: string): void {
    const run = this.#run;
    this.#run = undefined;
    this.#clusters = [];
    this.#isPaused = false;
    this.machine.handleCrash();
    run?.end(`process "${this.name}" ${why}`);
  }

  pause(): void {
    this.#isPaused = this.#run !== undefined;
    this.#run?.pause();
  }

  /** `resumeNodes` continues the nodes of the process. */
  resume(resumeNodes: () => void): void {
    this.#isPaused = false;
    if (this.#run === undefined) resumeNodes();
    else this.#run.resume(resumeNodes);
  }

  async #callProgram(io: Io): Promise<unknown> {
    return this.#program(io);
  }

  #handleError(run: ProgramRun, error: unknown): void {
    if (!run.isAlive) return;
    const { restartAfterMs } = this.#options;
    if (restartAfterMs === undefined) {
      this.#context.onError(`the program in "${this.name}"`, error);
      return;
    }
    this.#context.worldLog.write(this.name, 'error', `the program threw: ${String(error)}`);
    this.#context.onExit(this.name, restartAfterMs);
  }

  #createIo(run: ProgramRun, number: number): Io {
    const { name } = this;
    const { seed, worldLog } = this.#context;
    const random = new Xoshiro128(seed, `program ${name}, run ${number}`);
    return {
      name,
      joinCluster: ((options = {}) => run.promise(this.#join(run, options))) as Io['joinCluster'],
      now: () => this.clock.now(),
      sleep: (ms) =>
        run.promise(new Promise<void>((resolve) => void run.after(timeoutMs(ms), resolve))),
      random: () => random.float(),
      signal: run.signal,
      external: (promise) => run.external(promise),
      log: (text) => {
        if (run.isAlive) worldLog.write(name, 'info', text);
      },
    };
  }

  async #join(run: ProgramRun, given: DiscoveryOptions): Promise<Cluster> {
    const options = normalizeOptions(given, this.name, this.#role);
    const { worldLog } = this.#context;
    const platform = new SimulatedPlatform(this.machine, run, options, this.#context);
    const logger = withoutErrors(worldLog.logger(this.name, options.logger));
    // Listener errors fail the run. A real node would log them and continue, but a test may not
    // read the log.
    const listenerThrew = (type: string, error: unknown): void => {
      if (run.isAlive) this.#context.onError(`a listener for ${type} in "${this.name}"`, error);
    };
    const cluster = new Cluster(platform, { ...options, logger, onListenerError: listenerThrew });
    await cluster.join({ signal: given.signal });
    if (run.isAlive) this.#clusters.push(cluster);
    return cluster;
  }
}

/** Real time until `setTimeout(…, ms)` fires: Node.js waits 1 ms if `ms` is out of range. */
function timeoutMs(ms: number): number {
  return ms >= 1 && ms < 2 ** 31 ? ms : 1;
}
