/**
 * The order in which one caller asks the instances of a service. It's random by weight, so callers
 * spread out, and it's kept for a while, so each caller reuses a few connections.
 */
import type { Random } from '../../../core/index.ts';
import { ln } from '../../../core/logarithm.ts';
import type { ServiceInstance } from '../instance.ts';
import type { Obstacle } from './turns.ts';

export class Candidate {
  readonly member: string;
  weight = 1;
  /** A draw from the exponential distribution. Divided by the weight, it gives the position. */
  draw: number;
  /** Calls of this caller. */
  running = 0;
  /** `overdue`: it should have answered by now. */
  question: 'none' | 'open' | 'overdue' = 'none';
  /** It isn't asked before this time, because it has refused a call or didn't answer. */
  skipUntilMs = -Infinity;
  restUntilMs = -Infinity;
  /** Calls of this caller whose handler has thrown, since the last result. */
  throws = 0;
  /** True if it gets one call in spite of its rest. */
  isPardoned = false;
  /** From the last question that it held in vain, with the time of that answer. */
  obstacle: Obstacle | undefined;
  busyMs = -Infinity;

  constructor(member: string, draw: number) {
    this.member = member;
    this.draw = draw;
  }
}

export class InstanceOrder {
  candidates: Candidate[] = [];
  readonly #random: Random;
  #cursor = 0;
  #laps = 0;
  #restOfLap = 0;
  #restarts = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** True once every instance has been asked, since the last time that no call was waiting. */
  get hasLapped(): boolean {
    return this.#laps > 2;
  }

  update(instances: readonly Pick<ServiceInstance, 'member' | 'weight'>[]): void {
    const before = new Map(this.candidates.map((each) => [each.member, each]));
    const after = new Map<string, Candidate>();
    for (const { member, weight } of instances) {
      const candidate = before.get(member) ?? new Candidate(member, this.#draw());
      candidate.weight = weight;
      after.set(member, candidate);
    }
    this.candidates = [...after.values()];
    this.#sort();
  }

  /** Starts from the front again. The order changes now and then, so that shares follow weights. */
  restart(): void {
    this.#cursor = this.#laps = this.#restOfLap = 0;
    if (++this.#restarts < this.candidates.length) return;
    this.#restarts = 0;
    for (const candidate of this.candidates) candidate.draw = this.#draw();
    this.#sort();
  }

  /** Returns the next candidate that `mayAsk`. In the first lap, it must also look idle. */
  next(
    mayAsk: (candidate: Candidate) => boolean,
    looksIdle: (candidate: Candidate) => boolean,
  ): Candidate | undefined {
    const { candidates } = this;
    for (let steps = 2 * candidates.length; steps > 0; steps--) {
      if (this.#restOfLap-- <= 0) this.#startLap();
      const candidate = candidates[this.#cursor++ % candidates.length]!;
      if (mayAsk(candidate) && (this.#laps > 1 || looksIdle(candidate))) return candidate;
    }
    return undefined;
  }

  /** The second lap is for the instances that this caller is using, from the least used on. */
  #startLap(): void {
    const { candidates } = this;
    this.#restOfLap = candidates.length - 1;
    if (++this.#laps !== 2) return;
    const least = candidates.reduce((min, { running }) => Math.min(min, running || min), Infinity);
    if (least === Infinity) this.#laps++;
    else this.#cursor = candidates.findIndex(({ running }) => running === least);
  }

  /** Weighted random order, as in Efraimidis and Spirakis (2006). */
  #sort(): void {
    this.candidates.sort((a, b) => a.draw / a.weight - b.draw / b.weight);
  }

  #draw(): number {
    return -ln(1 - this.#random.float());
  }
}
