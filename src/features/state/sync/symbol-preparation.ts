/** Prepares the symbols of large sets in several handlers, so that pings do not wait for a sync. */
import type { SymbolEncoder } from '../reconcile/symbol-encoder.ts';
import type { Peer } from '../../../core/index.ts';
import { type StateEnv, Timer } from '../wire/env.ts';

/** A `SymbolEncoder` or `SymbolDecoder`. */
type Preparable = Pick<SymbolEncoder, 'prepare'>;

/** `R` is the result of a sync. */
export class SymbolPreparation<R> {
  readonly #waiting: {
    readonly peer: Peer;
    readonly symbols: Preparable;
    readonly onReady: (env: StateEnv) => R | undefined;
  }[] = [];

  has(peer: Peer): boolean {
    return this.#waiting.some((one) => one.peer === peer);
  }

  /** Returns the result of `onReady`, or undefined if that is called later. */
  run(
    env: StateEnv,
    peer: Peer,
    symbols: Preparable,
    onReady: (env: StateEnv) => R | undefined,
  ): R | undefined {
    if (symbols.prepare(ENTRIES_PER_HANDLER)) return onReady(env);
    if (this.#waiting.length >= WAITING_MAX || !env.keep(peer)) return undefined;
    this.#waiting.push({ peer, symbols, onReady });
    if (this.#waiting.length === 1) env.after(0, Timer.SymbolPreparation);
    return undefined;
  }

  /** Goes on with the first set. */
  handleTimer(env: StateEnv): R | undefined {
    const [first] = this.#waiting;
    if (first === undefined) return undefined;
    const isReady = first.symbols.prepare(ENTRIES_PER_HANDLER);
    const outcome = isReady ? first.onReady(env) : undefined;
    if (isReady) {
      this.#waiting.shift();
      env.forget(first.peer);
    }
    if (this.#waiting.length > 0) env.after(0, Timer.SymbolPreparation);
    return outcome;
  }
}

/** Preparing this many entries blocks the process for about 4 ms. */
const ENTRIES_PER_HANDLER = 8192;
/** The replying side has at most 16 sessions. */
const WAITING_MAX = 16;
