import type { Env, Lane } from '../../src/core/contract/env.ts';
import type { Peer } from '../../src/core/contract/identity.ts';
import type { LogRecord } from '../../src/core/contract/log-record.ts';
import { Xoshiro128, type Random } from '../../src/core/random.ts';

export type Effect<M, E> =
  | { readonly type: 'send'; readonly to: Peer; readonly message: M }
  | {
      readonly type: 'sendReliably';
      readonly to: Peer;
      readonly message: M;
      readonly token: number;
      readonly lane: Lane;
    }
  | {
      readonly type: 'after';
      readonly delayMs: number;
      readonly timer: number;
      readonly arg: number;
    }
  | {
      readonly type: 'afterSent';
      readonly to: Peer;
      readonly lane: Lane;
      readonly timer: number;
      readonly arg: number;
    }
  | { readonly type: 'keep'; readonly peer: Peer }
  | { readonly type: 'forget'; readonly peer: Peer }
  | { readonly type: 'save'; readonly record: LogRecord; readonly durable: boolean }
  | { readonly type: 'emit'; readonly event: E }
  | { readonly type: 'stop'; readonly reason: string };

/** Env for tests: records effects as values instead of running them. */
export class RecordingEnv<M, E> implements Env<M, E> {
  self: Peer;
  now = 1_000_000;
  wallMs = 1_700_000_000_000;
  random: Random;
  /** Return value of `keep`. */
  keeps = true;
  #effects: Effect<M, E>[] = [];

  constructor(self: Peer, seed = 1) {
    this.self = self;
    this.random = new Xoshiro128(seed, `peer ${self}`);
  }

  /** Removes and returns all recorded effects. */
  take(): Effect<M, E>[] {
    const taken = this.#effects;
    this.#effects = [];
    return taken;
  }

  /** Returns the recorded effects of one type, without removing them. */
  of<T extends Effect<M, E>['type']>(type: T): Extract<Effect<M, E>, { type: T }>[] {
    return this.#effects.filter(
      (effect): effect is Extract<Effect<M, E>, { type: T }> => effect.type === type,
    );
  }

  /** Advances both clocks. */
  advance(ms: number): void {
    this.now += ms;
    this.wallMs += ms;
  }

  send(to: Peer, message: M): void {
    this.#effects.push({ type: 'send', to, message });
  }
  sendReliably(to: Peer, message: M, token: number, lane: Lane = 'control'): void {
    this.#effects.push({ type: 'sendReliably', to, message, token, lane });
  }
  after(delayMs: number, timer: number, arg = 0): void {
    this.#effects.push({ type: 'after', delayMs, timer, arg });
  }
  afterSent(to: Peer, lane: Lane, timer: number, arg = 0): void {
    this.#effects.push({ type: 'afterSent', to, lane, timer, arg });
  }
  keep(peer: Peer): boolean {
    this.#effects.push({ type: 'keep', peer });
    return this.keeps;
  }
  forget(peer: Peer): void {
    this.#effects.push({ type: 'forget', peer });
  }
  save(record: LogRecord, durable = false): void {
    this.#effects.push({ type: 'save', record, durable });
  }
  emit(event: E): void {
    this.#effects.push({ type: 'emit', event });
  }
  stop(reason: string): void {
    this.#effects.push({ type: 'stop', reason });
  }
}
