import type { Env } from './env.ts';
import type { Peer } from './identity.ts';
import type { LogRecord } from './log-record.ts';

/**
 * Events that a host reports to a node. Each handler runs to completion and only queues effects.
 *
 * A handler that throws may leave the state half changed. So the simulator stops and prints how to
 * replay the run, and the live host stops the node.
 */
export interface Protocol<M, E> {
  start(env: Env<M, E>): void;
  receive(env: Env<M, E>, from: Peer, message: M): void;
  wake(env: Env<M, E>, timer: number, arg: number): void;
  /** A send is known to have failed. The token of a packet is 0. */
  unreachable(env: Env<M, E>, peer: Peer, token: number, why: SendFailure): void;
  /** The connection of `Env.watch` has ended, and with it the watch. */
  disconnected?(env: Env<M, E>, peer: Peer, how: Disconnection): void;
  /** True while the protocol wants calls of `accepted`. */
  readonly awaitsConnection?: boolean;
  /** Another node has connected to this instance. A simulator reports only watches. */
  accepted?(env: Env<M, E>): void;
  /**
   * Returns records that replace all saved ones, for compaction. The host may replace its log by
   * them between two handlers, and deletes large values that they do not contain. Only for designs
   * that save records.
   */
  snapshot?(): Iterable<LogRecord>;
  /** True if the host must send a packet of this size over a stream. Default: false. */
  needsStream?(to: Peer, bytes: number): boolean;

  /** Returns the environment that the host passes to a command. Default: that of the host. */
  wrapEnv?(env: Env<M, E>): Env<M, E>;
}

/**
 * Why a send failed:
 *
 * - `refused`: no process is listening there (only ECONNREFUSED on a new connection).
 * - `gone`: a different instance answers at that address.
 * - `lost`: no response, connection reset, or no route.
 * - `local`: the failure was on this machine, so it says nothing about the receiver.
 */
export type SendFailure = 'refused' | 'gone' | 'lost' | 'local';

/**
 * End of a watch:
 * - `closed`: the other side has closed in order, as the end of a process does.
 * - `reset`: the connection broke, as behind a firewall that rejects, or a proxy is between.
 * - `failed`: it did not open, or this node has aborted it.
 */
export type Disconnection = 'closed' | 'reset' | 'failed';
