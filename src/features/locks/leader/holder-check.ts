import type { Call } from './caller.ts';

/** A holder that has not answered by then is busy inside its function, or far away. */
const WAIT_MS = 200;

/**
 * Asks the holders of a lock before a call with `ifAvailable` is refused. A holder does not wait
 * for its release to arrive, so the later call of another process can overtake that release.
 */
export class HolderCheck {
  readonly untilMs: number;
  /** Says for each asked holder if it has answered. An answer brings all earlier releases. */
  readonly asked = new Map<Call, () => boolean>();

  constructor(holders: readonly Call[], now: number) {
    this.untilMs = now + WAIT_MS;
    for (const holder of new Set(holders)) {
      const { caller, id, token } = holder;
      if (token === 0 || caller.isSilent(now)) continue;
      this.asked.set(holder, caller.exchange.pushUrgent({ type: 'again', call: id }));
    }
  }

  /** True if one of the present holders has had the lock after the call was made. */
  isConfirmed(holders: readonly Call[], now: number): boolean {
    return now >= this.untilMs || holders.some((holder) => this.asked.get(holder)?.() ?? true);
  }
}
