import { assert, InvariantError, UsageError } from '../../core/index.ts';
import type { Carrier, Env, Lane, LogRecord, Peer, Random } from '../../core/index.ts';
import type { SimNode } from './sim-node.ts';

/** Carries out the effects of handlers. */
export interface Effects<P, M, E> {
  send(node: SimNode<P, E>, to: Peer, message: M, carrier: Carrier): void;
  sendReliably(node: SimNode<P, E>, to: Peer, message: M, token: number, lane: Lane): void;
  after(node: SimNode<P, E>, delayMs: number, timer: number, arg: number): void;
  skip(node: SimNode<P, E>, timer: number, arg: number): void;
  afterSent(node: SimNode<P, E>, to: Peer, lane: Lane, timer: number, arg: number): void;
  watch(node: SimNode<P, E>, peer: Peer): void;
  unwatch(node: SimNode<P, E>, peer: Peer): void;
  dial(node: SimNode<P, E>, peer: Peer, timer: number, arg: number): void;
  keep(node: SimNode<P, E>, peer: Peer): boolean;
  forget(node: SimNode<P, E>, peer: Peer): void;
  save(node: SimNode<P, E>, record: LogRecord, durable: boolean): void;
  emit(node: SimNode<P, E>, event: E): void;
  stop(node: SimNode<P, E>, reason: string): void;
}

/** 2026-01-01, the wall time of every node at the start of a simulation. */
export const WALL_START_MS = 1_767_225_600_000;

/**
 * The one Env of a simulation. It is attached to a node for each call, and throws between calls.
 *
 * Effects are carried out at once, because all they do is add events to the queue.
 */
export class SimEnv<P, M, E> implements Env<M, E> {
  readonly #effects: Effects<P, M, E>;
  readonly #clock: { readonly now: number; readonly startMs: number };
  #node: SimNode<P, E> | undefined;

  constructor(
    effects: Effects<P, M, E>,
    clock: { readonly now: number; readonly startMs: number },
  ) {
    this.#effects = effects;
    this.#clock = clock;
  }

  attach(node: SimNode<P, E>): void {
    if (this.#node !== undefined) {
      throw new UsageError(
        'BAD_OPTION',
        'a host was called from inside a handler: defer the call until the handler returns',
      );
    }
    this.#node = node;
  }

  detach(): void {
    this.#node = undefined;
  }

  get self(): Peer {
    return (this.#node ?? throwDetached()).self;
  }

  get now(): number {
    const { clock } = this.#node ?? throwDetached();
    return clock === undefined ? this.#clock.now : clock.read(this.#clock.now);
  }

  get wallMs(): number {
    const { wallSkewMs } = this.#node ?? throwDetached();
    return WALL_START_MS + wallSkewMs + this.now - this.#clock.startMs;
  }

  get random(): Random {
    return (this.#node ?? throwDetached()).random;
  }

  send(to: Peer, message: M, carrier: Carrier = 'any'): void {
    this.#effects.send(this.#node ?? throwDetached(), to, message, carrier);
  }

  sendReliably(to: Peer, message: M, token: number, lane: Lane = 'control'): void {
    this.#effects.sendReliably(this.#node ?? throwDetached(), to, message, token, lane);
  }

  after(delayMs: number, timer: number, arg = 0): void {
    assert(
      delayMs >= 0 && delayMs < Infinity,
      'a delay must be a non-negative number of milliseconds',
    );
    this.#effects.after(this.#node ?? throwDetached(), delayMs, timer, arg);
  }

  skip(timer: number, arg: number): void {
    this.#effects.skip(this.#node ?? throwDetached(), timer, arg);
  }

  afterSent(to: Peer, lane: Lane, timer: number, arg = 0): void {
    this.#effects.afterSent(this.#node ?? throwDetached(), to, lane, timer, arg);
  }

  watch(peer: Peer): void {
    this.#effects.watch(this.#node ?? throwDetached(), peer);
  }

  unwatch(peer: Peer): void {
    this.#effects.unwatch(this.#node ?? throwDetached(), peer);
  }

  dial(peer: Peer, timer: number, arg: number): void {
    this.#effects.dial(this.#node ?? throwDetached(), peer, timer, arg);
  }

  keep(peer: Peer): boolean {
    return this.#effects.keep(this.#node ?? throwDetached(), peer);
  }

  forget(peer: Peer): void {
    this.#effects.forget(this.#node ?? throwDetached(), peer);
  }

  save(record: LogRecord, durable = false): void {
    this.#effects.save(this.#node ?? throwDetached(), record, durable);
  }

  emit(event: E): void {
    this.#effects.emit(this.#node ?? throwDetached(), event);
  }

  stop(reason: string): void {
    this.#effects.stop(this.#node ?? throwDetached(), reason);
  }
}

function throwDetached(): never {
  throw new InvariantError('an Env was used after its handler returned: do not store it');
}
