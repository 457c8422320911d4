/** Decides which confirmed writes have been lost in a way that the guarantee allows. */
import type { Counter } from './counter.ts';
import type { Disturbances } from './disturbances.ts';
import type { History, Write } from './history.ts';
import { isOneMachine, type Setup } from './setup.ts';

export class Losses {
  readonly #history: History;
  readonly #counters: readonly Counter[];
  readonly #disturbances: Disturbances;
  readonly #setup: Setup;
  /** The time at which the last process with a write has ended. */
  readonly #lostMs = new Map<Write, number>();

  constructor(
    history: History,
    counters: readonly Counter[],
    disturbances: Disturbances,
    setup: Setup,
  ) {
    this.#history = history;
    this.#counters = counters;
    this.#disturbances = disturbances;
    this.#setup = setup;
  }

  /** Call it whenever a process has ended. */
  handleEnd(ended: Counter): void {
    const mustHandOver = this.#mustHandOver(ended);
    for (const write of [...this.#history.writes.values()].flat()) {
      if (!write.keepers.includes(ended) || write.keepers.some(({ runs }) => runs)) continue;
      write.keepers = this.#history.keepersOf(write);
      if (write.keepers.length === 0 && !mustHandOver) this.#lostMs.set(write, ended.stopMs);
    }
  }

  /** Names the limit of the guarantee that lets a process miss this write. */
  excuse(write: Write, reader: Counter, nowMs: number): string | undefined {
    const lostMs = this.#lostMs.get(write);
    if (lostMs === undefined) return undefined;
    if (!write.isDurable) return 'all copies were lost';
    // A referee keeps the record, and an election waits for all fixed addresses.
    if (!isOneMachine(this.#setup)) return undefined;
    const isDiskBack = this.#counters.some(
      (one) =>
        one.name === write.turn.holder.name &&
        one.stopMs > Math.max(lostMs, reader.startMs) &&
        this.#disturbances.haveMet(one, reader, Math.min(nowMs, one.stopMs)),
    );
    return isDiskBack ? undefined : 'voters do not wait for a disk';
  }

  /** A member that leaves passes its writes on, if another one is within reach. */
  #mustHandOver(ended: Counter): boolean {
    const { hasLeft, stopMs } = ended;
    const isHeir = (one: Counter): boolean => one.stays && one.syncedMs < ended.leaveMs;
    return hasLeft && this.#disturbances.isCalm(stopMs) && this.#counters.some(isHeir);
  }
}
