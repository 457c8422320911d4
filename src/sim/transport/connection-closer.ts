import type { Protocol, SendFailure } from '../../core/index.ts';
import { IDLE_MS } from '../../core/transport/connection-rules.ts';
import type { HandlerRunner } from '../engine/handler-runner.ts';
import type { NodeConnection, SimNode } from '../engine/sim-node.ts';
import type { SimWorld } from '../engine/world.ts';
import { callAfterSent, type StreamSend } from './sim-connection.ts';
import type { TcpSegments } from './tcp-segments.ts';

/** State that the parts of the stream network share. */
export interface StreamContext<P extends Protocol<M, E>, M, E> {
  readonly world: SimWorld<P, E>;
  readonly handlers: HandlerRunner<P, M, E>;
  readonly segments: TcpSegments<P, E>;
}

/** Ends simulated connections, and repeats or fails the messages that wait on them. */
export class ConnectionCloser<P extends Protocol<M, E>, M, E> {
  readonly #world: SimWorld<P, E>;
  readonly #handlers: HandlerRunner<P, M, E>;
  readonly #segments: TcpSegments<P, E>;
  readonly #send: (node: SimNode<P, E>, send: StreamSend) => void;

  constructor(
    { world, handlers, segments }: StreamContext<P, M, E>,
    send: (node: SimNode<P, E>, send: StreamSend) => void,
  ) {
    this.#world = world;
    this.#handlers = handlers;
    this.#segments = segments;
    this.#send = send;
  }

  repeat(node: SimNode<P, E>, send: StreamSend): void {
    this.#send(node, { ...send, reused: false, isRetry: true, arrived: false });
  }

  /** Handles a reset. Messages sent on a reused connection are dialled again, once. */
  handleReset(connection: NodeConnection<P, E>): void {
    this.#handlers.deliver(connection.node, () => {
      if (connection.isClosed) return;
      const { outgoing, unconfirmed } = connection;
      this.close(connection, false);
      for (const send of unconfirmed) this.reportFailure(connection, send, 'lost');
      for (const send of outgoing) {
        if (send.reused && !send.isRetry && !connection.isDraining) {
          this.repeat(connection.node, send);
        } else {
          this.reportFailure(connection, send, 'lost');
        }
      }
    });
  }

  /** Closes a failed connection and reports its messages as failed. */
  failConnection(connection: NodeConnection<P, E>, reason: SendFailure): void {
    this.#handlers.deliver(connection.node, () => {
      if (connection.isClosed) return;
      const { outgoing, unconfirmed } = connection;
      this.close(connection, true);
      for (const send of unconfirmed) this.reportFailure(connection, send, reason);
      for (const send of outgoing) this.reportFailure(connection, send, reason);
    });
  }

  reportFailure(connection: NodeConnection<P, E>, send: StreamSend, reason: SendFailure): void {
    const { node } = connection;
    if (node.instance !== connection.instance || !node.isListening) return;
    this.#handlers.unreachable(node, send.to, send.token, reason);
    callAfterSent(send);
  }

  closeIfDrained(connection: NodeConnection<P, E>): void {
    const isIdle = connection.outgoing.length === 0 && connection.unconfirmed.length === 0;
    if (connection.isDraining && isIdle && !connection.isClosed) this.close(connection, true);
  }

  /** With `resetsOther` the kernel resets the other end, if it can reach it. */
  close(connection: NodeConnection<P, E>, resetsOther: boolean): void {
    connection.isClosed = true;
    connection.outgoing = [];
    connection.unconfirmed = [];
    connection.node.streams?.remove(connection);
    const { other } = connection;
    if (!resetsOther || other === undefined || other.isClosed) return;
    if (connection.hasOldAddress || other.hasOldAddress || other.isForgotten) return;
    this.#segments.sendReply(connection.node, other.node.index, () => this.handleReset(other));
  }

  closeWhenIdle(connection: NodeConnection<P, E>): void {
    const other = connection.other!;
    const check = (): void => {
      if (connection.isClosed && other.isClosed) return;
      const isBusy = connection.outgoing.length + other.outgoing.length > 0;
      const usedAt = isBusy ? this.#world.now : Math.max(connection.usedAt, other.usedAt);
      const leftMs = usedAt + IDLE_MS - this.#world.now;
      if (leftMs > 0) {
        this.#world.runAfter(leftMs, check);
        return;
      }
      this.close(connection, false);
      this.close(other, false);
    };
    this.#world.runAfter(IDLE_MS, check);
  }
}
