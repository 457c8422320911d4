/**
 * Decides when the command for an event runs.
 *
 * - Events about one subject (a member, zone or topic) run in order, across all hooks.
 * - Each hook runs one command at a time, and different hooks run concurrently.
 * - A backlog in one hook must not delay the others. So a subject that also waits for another hook
 *   goes first, and doesn't wait for a stalled command that is about a different subject.
 */

export interface HookLimits {
  /** Maximum number of waiting events. */
  readonly countMax: number;
  /** Maximum total size of their input. */
  readonly bytesMax: number;
}

/** The part of the queue that belongs to one hook. */
export class Lane {
  readonly limits: HookLimits;
  readonly onDropped: (limit: 'hook' | 'subject', isFirst: boolean) => void;
  /** Subjects whose next event is for this hook, longest waiting first. */
  readonly ready = new Set<string>();
  /** Ready subjects that also have an event for another hook. */
  readonly urgent = new Set<string>();
  readonly running = new Set<{ isStalled: boolean }>();
  count = 0;
  bytes = 0;
  hasDropped = false;

  /** @param onDropped `isFirst` is true once, until the hook has caught up */
  constructor(limits: HookLimits, onDropped: Lane['onDropped']) {
    this.limits = limits;
    this.onDropped = onDropped;
  }
}

export interface HookTask {
  readonly lane: Lane;
  readonly bytes: number;
  /** Never rejects. */
  readonly run: () => Promise<unknown>;
}

export class HookQueue {
  /** Tasks by subject, oldest first. The first one is running, or ready in its lane. */
  readonly #tasks = new Map<string, HookTask[]>();
  #isStopped = false;

  push(subject: string, task: HookTask): void {
    const { lane, bytes } = task;
    if (lane.count >= lane.limits.countMax || lane.bytes + bytes > lane.limits.bytesMax) {
      return reportDrop(lane, 'hook');
    }
    const tasks = this.#tasks.get(subject) ?? [];
    const backlog = tasks.filter((other, i) => i > 0 && other.lane === lane);
    if (backlog.length >= SUBJECT_EVENTS_MAX) {
      // The newest events decide the final state.
      tasks.splice(tasks.indexOf(backlog[0]!), 1);
      release(backlog[0]!);
      reportDrop(lane, 'subject');
    }
    lane.count++;
    lane.bytes += bytes;
    tasks.push(task);
    this.#tasks.set(subject, tasks);
    if (tasks.length === 1 || tasks[0]!.lane.ready.has(subject)) this.#offer(subject, tasks);
  }

  /** Starts no more commands. */
  stop(): void {
    this.#isStopped = true;
  }

  #offer(subject: string, tasks: readonly HookTask[]): void {
    const { lane } = tasks[0]!;
    lane.ready.add(subject);
    if (tasks.some((task) => task.lane !== lane)) lane.urgent.add(subject);
    this.#startNext(lane);
  }

  #startNext(lane: Lane): void {
    if (this.#isStopped || [...lane.running].some(({ isStalled }) => !isStalled)) return;
    const [subject] = lane.urgent.size > 0 || lane.running.size > 0 ? lane.urgent : lane.ready;
    if (subject !== undefined) void this.#run(lane, subject);
    else if (lane.count === 0) lane.hasDropped = false;
  }

  async #run(lane: Lane, subject: string): Promise<void> {
    const tasks = this.#tasks.get(subject)!;
    const run = { isStalled: false };
    const timer = setTimeout(() => {
      run.isStalled = true;
      this.#startNext(lane);
    }, STALLED_MS);
    lane.ready.delete(subject);
    lane.urgent.delete(subject);
    lane.running.add(run);
    release(tasks[0]!);
    await tasks[0]!.run();
    clearTimeout(timer);
    lane.running.delete(run);
    tasks.shift();
    if (tasks.length > 0) this.#offer(subject, tasks);
    else this.#tasks.delete(subject);
    this.#startNext(lane);
  }
}

function release({ lane, bytes }: HookTask): void {
  lane.count--;
  lane.bytes -= bytes;
}

function reportDrop(lane: Lane, limit: 'hook' | 'subject'): void {
  lane.onDropped(limit, !lane.hasDropped);
  lane.hasDropped = true;
}

/** Waiting events per subject and hook, so that one flapping member can't fill the queue. */
export const SUBJECT_EVENTS_MAX = 256;
/**
 * Longer than it takes to reload a proxy. A hook starts at most one extra command in this time, so
 * the one-minute timeout limits it to 12 at once.
 */
export const STALLED_MS = 5000;
