/** Decides when a burst of member events is over, so that it can be handled as one change. */
import { preferSound, type Member } from './member.ts';

export interface SettleTimerOptions {
  /** Starts a timer, and returns a function that cancels it. */
  readonly after: (ms: number, run: () => void) => () => void;
  readonly liveMembers: () => readonly Member[];
  /** `isCalm` is false if the deadline ended the wait. */
  readonly onSettled: (isCalm: boolean) => void;
}

/** Fires once membership is quiet and no sound member is suspect, or at a deadline. */
export class SettleTimer {
  readonly #options: SettleTimerOptions;
  /** Time without a change, and since the first change, in ticks of the timer. */
  #quietTicks = 0;
  #ticks = 0;
  #cancelTick: (() => void) | undefined;

  constructor(options: SettleTimerOptions) {
    this.#options = options;
  }

  /** Starts or extends the wait. A suspicion is not a change, so it does neither. */
  handleEvent(type: string): void {
    if (type === 'member-suspected' || type === 'member-refuted') return;
    // Tags that change all the time must not delay the event.
    if (type !== 'member-updated' && type !== 'roles-changed') this.#quietTicks = 0;
    this.#scheduleTick();
  }

  get isWaiting(): boolean {
    return this.#cancelTick !== undefined;
  }

  cancel(): void {
    this.#cancelTick?.();
    this.#cancelTick = undefined;
    this.#ticks = this.#quietTicks = 0;
  }

  #scheduleTick(): void {
    const { after, liveMembers, onSettled } = this.#options;
    this.#cancelTick ??= after(TICK_MS, () => {
      this.#cancelTick = undefined;
      const isQuiet = ++this.#quietTicks >= QUIET_TICKS;
      const hasSettled =
        isQuiet && preferSound(liveMembers()).every(({ status }) => status === 'alive');
      if (!hasSettled && ++this.#ticks < TICKS_MAX) return this.#scheduleTick();
      this.cancel();
      onSettled(hasSettled);
    });
  }
}

const TICK_MS = 100;
/** Half a second: updates about members that fail together arrive within some gossip rounds. */
const QUIET_TICKS = 5;
/** Five seconds, because a large cluster may never be quiet. */
const TICKS_MAX = 50;
