import { signal, type ReadonlySignal } from '@preact/signals';

export const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5, 10] as const;
export type Speed = number | 'packets';

/** Real time for which a run is computed in advance. */
const AHEAD_MS = 100;
/** Real time for which a message is visible. */
const MESSAGE_MS = 150;
/** Real time for which the slowest packet travels in slow motion. */
const FLIGHT_MS = 1000;
/** Longest real time for which people wait for the next stop. */
const LEG_MS = 5000;

/** Moves through the time of a run: plays, pauses, steps and jumps. */
export class Player {
  /** Shown moment, in milliseconds of the run. */
  readonly ms = signal(0);
  readonly isPlaying = signal(false);
  readonly speed = signal(0.5);
  /** End of the run, as far as it is known. */
  readonly endMs = signal(0);
  readonly hasEnded = signal(false);
  /** The run is known up to here, and playing waits for the rest. */
  readonly computedMs = signal(0);
  /** True slows the time while a packet is on its way. */
  readonly followsPackets = signal(false);
  /** Longest flight of a packet, and the time before which none is on its way. */
  packets = { flightMs: FLIGHT_MS, quietUntilMs: 0 };
  /** Moment from which the run is played. */
  readonly startMs: ReadonlySignal<number>;
  #lastFrameAt: number | undefined;
  /** Where playing pauses, and the speed that gets there in time. */
  #stop: { readonly ms: number; readonly speedMin: number } | undefined;

  constructor(startMs: ReadonlySignal<number>) {
    this.startMs = startMs;
  }

  /** Simulated time that is computed beyond the shown moment. */
  get aheadMs(): number {
    return AHEAD_MS * Math.max(this.speed.value, this.#stop?.speedMin ?? 0);
  }

  /** Simulated time for which a message is visible. */
  get messagesMs(): number {
    if (this.followsPackets.value) return 0;
    return MESSAGE_MS * Math.min(this.speed.value, 1); // More would hide the nodes.
  }

  get isAtEnd(): boolean {
    return this.hasEnded.value && this.ms.value >= this.endMs.value;
  }

  /** Plays from here, or again from the start. */
  play(): void {
    this.#stop = undefined;
    if (this.isAtEnd) this.ms.value = this.startMs.value;
    if (this.isPlaying.value) return;
    this.isPlaying.value = true;
    this.#lastFrameAt = undefined;
    requestAnimationFrame(this.#advance);
  }

  /** Plays up to a later moment. Jumps there if it is playing already, or people dislike motion. */
  playTo(ms: number): void {
    if (this.isPlaying.value || dislikesMotion()) return this.pauseAt(ms);
    this.play();
    this.#stop = { ms, speedMin: (ms - this.ms.value) / LEG_MS };
  }

  /** Pauses at a moment of the run, which need not be computed yet. */
  pauseAt(ms: number): void {
    this.pause();
    this.ms.value = ms;
  }

  restart(): void {
    this.hasEnded.value = false;
    this.ms.value = this.startMs.value;
    this.play();
  }

  /** Shows the start of another run, and plays it unless people dislike motion. */
  open(): void {
    this.restart();
    if (dislikesMotion()) this.pause();
  }

  pause(): void {
    this.#stop = undefined;
    this.isPlaying.value = false;
  }

  seek(ms: number): void {
    this.ms.value = Math.max(0, Math.min(ms, this.endMs.value));
  }

  /** Pauses and moves to the next or last multiple of `stepMs`. */
  step(direction: 1 | -1, stepMs: number): void {
    this.pause();
    const steps = this.ms.value / stepMs;
    const next = direction > 0 ? Math.floor(steps + 0.001) + 1 : Math.ceil(steps - 0.001) - 1;
    this.seek(next * stepMs);
  }

  /** Sets a constant speed, or slow motion for packets with real time between them. */
  setSpeed(speed: Speed): void {
    this.followsPackets.value = speed === 'packets';
    this.speed.value = speed === 'packets' ? 1 : speed;
  }

  get chosenSpeed(): Speed {
    return this.followsPackets.value ? 'packets' : this.speed.value;
  }

  #momentAfter(realMs: number): number {
    const fastMs = this.ms.value + realMs * this.speed.value;
    if (!this.followsPackets.value) return fastMs;
    const { flightMs, quietUntilMs } = this.packets;
    const slowMs = this.ms.value + (realMs * flightMs) / FLIGHT_MS;
    return Math.min(fastMs, Math.max(slowMs, quietUntilMs));
  }

  readonly #advance = (now: number): void => {
    if (!this.isPlaying.value) return;
    const passedMs = now - (this.#lastFrameAt ?? now);
    this.#lastFrameAt = now;
    const limitMs = this.hasEnded.value ? this.endMs.value : this.computedMs.value;
    const { ms: stopMs = Infinity, speedMin = 0 } = this.#stop ?? {};
    const wantedMs = Math.max(this.#momentAfter(passedMs), this.ms.value + passedMs * speedMin);
    const ms = Math.min(wantedMs, limitMs, stopMs);
    if (ms > this.ms.value) this.ms.value = ms;
    if (this.isAtEnd || ms === stopMs) this.pause();
    else requestAnimationFrame(this.#advance);
  };
}

function dislikesMotion(): boolean {
  return matchMedia('(prefers-reduced-motion: reduce)').matches;
}
