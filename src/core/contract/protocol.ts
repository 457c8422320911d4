import type { Env } from './env.ts';
import type { Peer } from './identity.ts';
import type { LogRecord } from './log-record.ts';

/**
 * The handlers that a host calls on a node. Each runs to completion and only queues effects.
 *
 * A handler that throws may leave the state inconsistent, so the simulator stops and prints how to
 * replay the run, and a live host stops the node.
 */
export interface Protocol<M, E> {
  start(env: Env<M, E>): void;
  receive(env: Env<M, E>, from: Peer, message: M): void;
  wake(env: Env<M, E>, timer: number, arg: number): void;
  /** Called when a send is known to have failed. For a packet, the token is 0. */
  unreachable(env: Env<M, E>, peer: Peer, token: number, why: SendFailure): void;
  /** Called when the connection from `Env.watch` closes, which ends the watch. */
  disconnected?(env: Env<M, E>, peer: Peer, how: Disconnection): void;
  /** The host calls `accepted` while this is true. */
  readonly awaitsConnection?: boolean;
  /** Called when another node connects to this instance. The simulator reports only watches. */
  accepted?(env: Env<M, E>): void;
  /**
   * Returns a snapshot for log compaction. Between handlers, the host may replace its log with
   * these records and delete any large values not among them. Only for designs that save records.
   */
  snapshot?(): Iterable<LogRecord>;
  /** True if the host must send a packet of this size over a stream. Default: false. */
  needsStream?(to: Peer, bytes: number): boolean;
  /** If a dial hasn't connected after this long, the host races it with another. Default: never. */
  readonly hedgeAfterMs?: number;

  /** Returns the environment that the host passes to a command. Default: the host's own. */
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
 * How a watch ended:
 * - `closed`: the other side closed cleanly, as when a process exits.
 * - `reset`: the connection broke, as with a firewall that rejects, or it went through a proxy.
 * - `failed`: it never opened, or this node aborted it.
 */
export type Disconnection = 'closed' | 'reset' | 'failed';
