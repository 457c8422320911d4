/**
 * Holds calls that arrive late, as they do after this process was frozen. Their caller may have
 * given up and repeated them elsewhere, and its cancels are then further back in the connection.
 * The sender's later messages wait too, so they keep their order.
 */
import { isTraced } from '../../../membership/api/diagnostics.ts';
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import { NO_REPLY_ID } from '../messages.ts';
import type { ReceivedCall } from './received-call.ts';

interface Hold {
  readonly calls: { readonly call: ReceivedCall; readonly atMs: number }[];
  /** True if a late call has arrived since the last check. */
  isGrowing: boolean;
}

export class LateCalls {
  readonly #platform: NodeHandle['platform'];
  readonly #start: (call: ReceivedCall, heldMs: number) => void;
  readonly #bySender = new Map<string, Hold>();

  constructor({ platform }: NodeHandle, start: (call: ReceivedCall, heldMs: number) => void) {
    this.#platform = platform;
    this.#start = start;
  }

  /** Returns false if the call can start now. */
  hold(call: ReceivedCall): boolean {
    const { from, name, number, waitedMs } = call.event;
    if (waitedMs < LATE_MS && this.#bySender.size === 0) return false;
    const isLate = waitedMs >= LATE_MS && number !== NO_REPLY_ID && isTraced(name);
    const known = this.#bySender.get(from);
    const hold = known ?? (isLate ? this.#open(from) : undefined);
    if (known !== undefined && isLate) known.isGrowing = true;
    hold?.calls.push({ call, atMs: this.#platform.now() });
    return hold !== undefined;
  }

  /** A backlog takes a while to read, so the hold lasts until late calls stop arriving. */
  #open(from: string): Hold {
    const hold: Hold = { calls: [], isGrowing: false };
    const check = (count: number): void => {
      if (hold.isGrowing && count < CHECKS_MAX) {
        hold.isGrowing = false;
        this.#platform.after(PAUSE_MS, () => check(count + 1));
        return;
      }
      this.#bySender.delete(from);
      for (const { atMs, call } of hold.calls) this.#start(call, this.#platform.now() - atMs);
    };
    this.#platform.after(PAUSE_MS, () => check(1));
    this.#bySender.set(from, hold);
    return hold;
  }
}

/** Far above the usual jitter, and below the time that it takes to declare a member dead. */
const LATE_MS = 1000;
/** Long enough for the next part of a backlog to cross a wide-area network. */
const PAUSE_MS = 200;
/** Limits the hold to 2 s on a link that is always slow. */
const CHECKS_MAX = 10;
