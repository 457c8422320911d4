/**
 * Holds calls that arrive late, as they do after this process was frozen. Their caller may have
 * given up and repeated them elsewhere, and its cancels are then further back in the connection.
 * The sender's later messages and replies wait too, so they keep their order.
 *
 * A process that is merely behind must catch up, so it holds a sender's calls only once while they
 * keep arriving late.
 */
import { BoundedMap } from '../../../core/index.ts';
import { isTraced } from '../../../membership/api/diagnostics.ts';
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { NO_REPLY_ID } from '../messages.ts';
import type { SendFeature } from '../protocol.ts';
import type { DirectReceived } from './received-call.ts';

interface Hold {
  /** It ends by then, even if late calls keep arriving. */
  endMsMax: number;
  readonly steps: (() => void)[];
}

export class LateCalls {
  readonly #handle: FeatureHandle<SendFeature>;
  readonly #platform: NodeHandle['platform'];
  readonly #holds = new Map<string, Hold>();
  /** Arrival of each sender's last late call. */
  readonly #lateMs = new BoundedMap<string, number>(SENDERS_MAX);

  constructor(handle: FeatureHandle<SendFeature>) {
    this.#handle = handle;
    this.#platform = handle.node.platform;
  }

  /** Call it for each message. Returns true if the message must wait. */
  note({ from, leftMs, name, number, waitedMs }: DirectReceived): boolean {
    if (waitedMs < LATE_MS || number === NO_REPLY_ID || !isTraced(name))
      return this.#holds.size > 0 && this.#holds.has(from);
    const now = this.#platform.now();
    const isNew = now > (this.#lateMs.get(from) ?? -Infinity) + BEHIND_MS;
    this.#lateMs.setNewest(from, now);
    const hold = this.#holds.get(from) ?? (isNew ? this.#open(from, now) : undefined);
    if (hold === undefined) return false;
    // A call that is still wanted keeps most of its time.
    if (leftMs > 0) hold.endMsMax = Math.min(hold.endMsMax, now + leftMs / 4);
    return true;
  }

  /** Runs `step` after the held messages of a member, or now if there are none. */
  afterHeld(from: string, step: () => void): void {
    const hold = this.#holds.size > 0 ? this.#holds.get(from) : undefined;
    if (hold === undefined) step();
    else hold.steps.push(step);
  }

  /** A backlog takes a while to read, so the hold lasts until late calls stop arriving. */
  #open(from: string, startMs: number): Hold {
    const hold: Hold = { endMsMax: startMs + HOLD_MS_MAX, steps: [] };
    const check = (): void => {
      // A large call may take longer than the pause.
      if (this.#handle.feature!.isReceiving(from))
        this.#lateMs.setNewest(from, this.#platform.now());
      const endMs = Math.min(hold.endMsMax, (this.#lateMs.get(from) ?? 0) + PAUSE_MS);
      const restMs = endMs - this.#platform.now();
      if (restMs >= 1) return void this.#platform.after(restMs, check);
      this.#holds.delete(from);
      for (const step of hold.steps) step();
    };
    this.#platform.after(PAUSE_MS, check);
    this.#holds.set(from, hold);
    return hold;
  }
}

/** Far above the usual jitter, and below the time that it takes to declare a member dead. */
const LATE_MS = 1000;
/** Long enough for the next part of a backlog to cross a wide-area network. */
const PAUSE_MS = 200;
const HOLD_MS_MAX = 2000;
/** Late calls that are further apart than this come from separate freezes. */
const BEHIND_MS = 3000;
const SENDERS_MAX = 4096;
