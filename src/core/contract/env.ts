import type { Peer } from './identity.ts';
import type { LogRecord } from './log-record.ts';
import type { Random } from '../random.ts';

/** Each lane has a connection of its own, so that `bulk` never delays `control`. */
export type Lane = 'control' | 'bulk';

/** Transport of a packet between two nodes with UDP sockets. */
export type Carrier = 'udp' | 'any';

/**
 * Environment of a handler: clocks, randomness and effects.
 *
 * Effects are queued and run when the handler has returned. A protocol must not keep its Env,
 * because a host reuses one object for all calls.
 */
export interface Env<M, E> {
  readonly self: Peer;
  /** Monotonic clock in milliseconds. It may jump forward after a pause. */
  readonly now: number;
  /** System clock in milliseconds since 1970. May jump. */
  readonly wallMs: number;
  /** Seeded random numbers of this node. */
  readonly random: Random;
  /**
   * Sends one packet, best effort. The message must not change afterwards. With `udp`, the host
   * does not ask `Protocol.needsStream`.
   */
  send(to: Peer, message: M, carrier?: Carrier): void;
  /**
   * Sends a message of at most 64 kB over a stream, at most once and in order within its lane.
   * Delivery is not acknowledged. If the send is known to have failed, `unreachable` is called once
   * with the token. A reply uses the open connection of the requester, if there is one.
   */
  sendReliably(to: Peer, message: M, token: number, lane?: Lane): void;
  /** Calls `wake(timer, arg)` once after `delayMs`. Timers cannot be cancelled: ignore old ones. */
  after(delayMs: number, timer: number, arg?: number): void;
  /**
   * Calls `wake(timer, arg)` once when all messages sent to this peer over this lane so far have
   * left this node, or have failed. They may not have arrived yet. A host queues at most
   * {@link STREAM_QUEUE_BYTES_MAX} for a lane and drops the rest with the failure `local`, so send
   * longer data part by part.
   */
  afterSent(to: Peer, lane: Lane, timer: number, arg?: number): void;
  /**
   * Holds an idle connection to the peer until `unwatch`, and calls `disconnected` once if it ends
   * before. Both are undefined if the host cannot do that.
   */
  watch?(peer: Peer): void;
  unwatch?(peer: Peer): void;
  /**
   * Holds a route beyond the current handler. Calls are counted. False if the address table is
   * full.
   */
  keep(peer: Peer): boolean;
  /** Reverses one `keep`. */
  forget(peer: Peer): void;
  /**
   * Appends a record to the log of this node. `durable`: this and all earlier records are on disk
   * before the messages of this handler are sent. A large value may be saved again with each record
   * that refers to it.
   */
  save(record: LogRecord, durable?: boolean): void;

  /** True if `save` has no effect, so that a protocol need not encode records. */
  readonly discardsRecords?: boolean;
  /** True if received messages are copies. Simulated nodes share them. */
  readonly ownsMessages?: boolean;
  /** Emits an event to the application. */
  emit(event: E): void;
  /** Runs the effects of this handler, then stops the node. */
  stop(reason: string): void;
}

/** A timer can fire this much too early, because now + (time − now) is not exact. */
export const ROUNDING_MS = 0.01;
