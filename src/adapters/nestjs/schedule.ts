/** The times of a cron expression. They follow from the expression alone, never from a timer. */
import { Cron } from 'croner';
import { badArgument } from '../../core/arguments.ts';

export class Schedule {
  readonly #cron: Cron;

  /** @throws UsageError BAD_OPTION */
  constructor(what: string, expression: string, timeZone?: string) {
    const zone = timeZone === undefined ? {} : { timezone: timeZone };
    try {
      // @nestjs/schedule accepts steps such as `0/5`.
      this.#cron = new Cron(expression, { ...zone, sloppyRanges: true });
      if (this.#cron.nextRun(new Date(0)) === null) throw new Error('this date does not exist');
    } catch (error) {
      const given = [expression, timeZone].flatMap((text) => JSON.stringify(text) ?? []);
      throw badArgument(what, `correct ${given.join(' in ')}: ${(error as Error).message}`);
    }
  }

  /**
   * Calls `onDue` at each time, until the returned function is called. Of the times that pass
   * during a pause, it reports only the first, with `hasMissed`. Keeps no process alive.
   */
  follow(onDue: (due: Date, hasMissed: boolean) => void): () => void {
    let dueMs = this.#after(Date.now());
    let timer: NodeJS.Timeout;
    const check = (): void => {
      const [nowMs, reachedMs] = [Date.now(), dueMs];
      if (reachedMs <= nowMs) dueMs = this.#after(nowMs);
      timer = setTimeout(check, Math.min(dueMs - nowMs, CHECK_MS)).unref();
      if (reachedMs <= nowMs) onDue(new Date(reachedMs), this.#after(reachedMs) < dueMs);
    };
    check();
    return () => clearTimeout(timer);
  }

  #after(ms: number): number {
    return this.#cron.nextRun(new Date(ms))?.getTime() ?? Infinity;
  }
}

/** Longest timer, because the wall clock can step while a timer runs. */
const CHECK_MS = 10_000;
