/**
 * Makes nodes pay for computing. Costs are constants, so that runs stay deterministic.
 *
 * The kernel is free and never waits: it accepts connections and acknowledges data. All else takes
 * its turn in the event loop of the node's process, in the order that Node.js would choose.
 */
import { LATE_MS } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import { checkCpuModel, COSTS_MS, type CpuModel, type Work } from './cpu-model.ts';
import { EventLoop, type Clock, type Cores } from './event-loop.ts';

type Task = () => void;

interface TimerLabel {
  readonly instance: number;
  readonly timer: number;
  readonly arg: number;
}

/** The computing of all nodes so far. */
export interface CpuUse {
  /** Units of each kind of work. */
  readonly work: Readonly<Record<Work, number>>;
  /** The time that it takes on a core of speed 1. */
  readonly workMs: number;
  /** The part of that for waking up. A busy process has none. */
  readonly wakingMs: number;
}

export class Cpu implements CpuUse {
  readonly work: Record<Work, number> = {
    starts: 0,
    wakeUps: 0,
    timers: 0,
    messages: 0,
    bytes: 0,
    connections: 0,
    events: 0,
  };
  workMs = 0;
  readonly #clock: Clock;
  readonly #model: CpuModel;
  readonly #cores: Cores;
  /** By process. */
  readonly #loops: EventLoop[] = [];
  /** By node: input that it hasn't read, and connections that only its kernel has accepted. */
  readonly #inputs: Fifo<Task>[] = [];
  readonly #backlogs: Fifo<Task>[] = [];
  /** By node: the last timer that it has called stale. */
  readonly #skipped: TimerLabel[] = [];
  /** The node whose task is running. */
  #running = -1;

  constructor(clock: Clock, model: CpuModel) {
    checkCpuModel(model);
    this.#clock = clock;
    this.#model = model;
    this.#cores = { count: model.cores ?? Infinity, users: 0 };
  }

  get wakingMs(): number {
    return this.work.wakeUps * COSTS_MS.wakeUps;
  }

  isRunning(node: number): boolean {
    return node === this.#running;
  }

  /** True if a packet finds the node's receive buffer full. */
  isFlooded(node: number): boolean {
    return (this.#inputs[node]?.length ?? 0) >= INPUT_MAX;
  }

  /** Limits the node's process to a share of a core. The model's own quota still applies. */
  throttle(node: number, share: number): void {
    this.#loopOf(node).quota = Math.min(share, this.#model.quota ?? 1);
  }

  charge(node: number, work: Work, count = 1): void {
    const ms = COSTS_MS[work] * count;
    this.work[work] += count;
    this.workMs += ms;
    this.#wake(node).spend(ms / (this.#model.speed ?? 1));
  }

  enqueueInput(node: number, task: Task): void {
    const input = (this.#inputs[node] ??= new Fifo());
    input.push(task);
    this.#enqueue(node, () => input.shift()?.());
  }

  /** Removes the input that the node hasn't read, because it pauses or ends. */
  takeInput(node: number): Task[] {
    return this.#inputs[node]?.clear() ?? [];
  }

  /** As in a live host, a timer that is late lets the waiting input go first. */
  enqueueTimer(node: number, task: Task): void {
    const dueMs = this.#clock.now;
    this.#enqueue(node, () => {
      if (this.#clock.now - dueMs > LATE_MS) this.#enqueue(node, task);
      else task();
    });
  }

  /** Saves the wake-up for a stale timer, as a live host does. */
  skip(node: number, label: TimerLabel): void {
    this.#skipped[node] = label;
  }

  isSkipped(node: number, { instance, timer, arg }: TimerLabel): boolean {
    const label = this.#skipped[node];
    return label?.timer === timer && label.arg === arg && label.instance === instance;
  }

  /** Like Node.js, accepts one connection in each turn of the loop. */
  accept(node: number, onAccepted: Task = () => {}): void {
    const backlog = (this.#backlogs[node] ??= new Fifo());
    const acceptNext = (): void => {
      this.charge(node, 'connections');
      backlog.head!();
      backlog.shift();
      if (backlog.length > 0) this.#enqueue(node, acceptNext);
    };
    backlog.push(onAccepted);
    if (backlog.length === 1) this.#enqueue(node, acceptNext);
  }

  #enqueue(node: number, task: Task): void {
    this.#wake(node).push(() => {
      this.#running = node;
      try {
        task();
      } finally {
        this.#running = -1;
      }
    });
  }

  #wake(node: number): EventLoop {
    const loop = this.#loopOf(node);
    if (loop.wake()) this.charge(node, 'wakeUps');
    return loop;
  }

  #loopOf(node: number): EventLoop {
    const { processes = Infinity, quota = 1 } = this.#model;
    const index = node === 0 ? 0 : 1 + ((node - 1) % processes);
    return (this.#loops[index] ??= new EventLoop(this.#clock, this.#cores, quota));
  }
}

/** Datagrams that fit into a live host's receive buffer of 4 MiB. */
const INPUT_MAX = 4096;
