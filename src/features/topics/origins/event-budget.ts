/**
 * Keeps all logs together within `tuning.eventBytesMax`. Replays give way first, then the backlog
 * of members that are absent. Events that flowing links have still to send always stay, because
 * backpressure limits them.
 */
import { coverageMark } from '../../../core/index.ts';
import type { OriginLog } from './origin-log.ts';
import { TIMEOUT_MS_MAX } from '../wire/send-window.ts';
import type { Publishers } from './publishers.ts';

/** What the budget needs to know about the logs. */
export interface BudgetedLogs {
  readonly publishers: Publishers;
  all(): Iterable<OriginLog>;
  /** The first event that any member may need, and the first that a flowing link must send. */
  neededFrom(origin: OriginLog): number;
  firstUnsent(origin: OriginLog): number;
}

export class EventBudget {
  readonly #logs: BudgetedLogs;
  readonly #bytesMax: number;
  #memory = 0;
  /** Above the budget while the remaining events must stay, so that not each event tries again. */
  #checkedUpTo: number;

  constructor(logs: BudgetedLogs, bytesMax: number) {
    this.#logs = logs;
    this.#bytesMax = bytesMax;
    this.#checkedUpTo = bytesMax;
  }

  /** Call it after a log has changed. Returns true if `makeRoom` is due. */
  count(origin: OriginLog, memory = origin.memory): boolean {
    this.#memory += memory - origin.countedMemory;
    origin.countedMemory = memory;
    return this.#memory > this.#checkedUpTo;
  }

  makeRoom(now: number): void {
    const logs = this.#logs;
    for (const origin of logs.all()) this.count(origin);
    if (this.#memory > this.#bytesMax) {
      coverageMark('events-over-budget');
      const isLive = ({ publisher }: OriginLog): boolean => logs.publishers.isMember(publisher);
      const departed = [...logs.all()].filter((log) => !isLive(log));
      const live = [...logs.all()].filter(isLive);
      const order = [...departed, ...live.sort((a, b) => b.memory - a.memory)];
      const target = this.#bytesMax * TARGET_SHARE;
      const recentFrom = ({ timeline }: OriginLog): number => timeline.lastAt(now - RECENT_MS) + 1;
      this.#drop(order, target, (log) => Math.min(logs.neededFrom(log), recentFrom(log)));
      this.#drop(order, target, (log) => Math.min(logs.firstUnsent(log), recentFrom(log)));
      this.#drop(order, Math.max(target, RECENT_BYTES_MAX), (log) => logs.firstUnsent(log));
    }
    this.#checkedUpTo = Math.max(this.#bytesMax, this.#memory + STEP_BYTES);
  }

  #drop(order: readonly OriginLog[], target: number, keptFrom: (log: OriginLog) => number): void {
    for (const origin of order) {
      if (this.#memory <= target) return;
      if (origin.memory > 0) origin.dropBelow(keptFrom(origin), this.#memory - target);
      this.count(origin);
    }
  }
}

/** Leaves some room, because each call visits all logs. */
const TARGET_SHARE = 15 / 16;
const STEP_BYTES = 64 * 1024;
/** Even with a budget of 0, an event stays until a lost packet with it can be sent again. */
const RECENT_MS = TIMEOUT_MS_MAX;
/** Recent events may take this much despite the budget. It exceeds the window of a channel. */
const RECENT_BYTES_MAX = 4 * 2 ** 20;
