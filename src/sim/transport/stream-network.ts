import { coverageMark, invariantBroken, UsageError } from '../../core/index.ts';
import type { Lane, Peer, Protocol, SendFailure } from '../../core/index.ts';
import { IDLE_MS, SILENCE_MS, takesOver } from '../../core/transport/connection-rules.ts';
import { wereDialledTogether } from '../../core/transport/connection-rules.ts';
import { SEALED_FRAME_OVERHEAD_BYTES } from '../../core/transport/stream.ts';
import type { HandlerRunner } from '../engine/handler-runner.ts';
import type { MessageEncoder } from './message-encoder.ts';
import type { TransportContext } from './packet-network.ts';
import type { SimReplayGuard } from './sim-replay-guard.ts';
import { CongestionWindow } from './congestion-window.ts';
import { SEGMENT_HEADER_BYTES, RETRANSMIT_MS, TcpSegments } from './tcp-segments.ts';
import type { Segment } from './tcp-segments.ts';
import { NodeState, type SimNode } from '../engine/sim-node.ts';
import { ConnectionTable, LANES, PACKET_LANE, SimConnection } from './sim-connection.ts';
import type { StreamSend } from './sim-connection.ts';
import { SimWatches } from './sim-watches.ts';
import { NO_NODE, type SimWorld } from '../engine/world.ts';

type NodeConnection<P, E> = SimConnection<SimNode<P, E>>;

/** Interval at which a host checks its connections. */
const CHECK_INTERVAL_MS = 1_000;

/** Encrypted handshake of one side: a greeting with its nonce, and an `open` frame for IPv4. */
const HANDSHAKE_BYTES = 27 + 55;

/**
 * Messages over TCP connections, by the rules of `sendReliably`.
 *
 * The kernel continues while a process is paused or starved: handshakes, retransmission, buffers
 * and resets. The work of the process waits at the node: reading, accepting or refusing a
 * connection, dialling again. A connection belongs to two instances and one lane. Its first frame
 * names the expected instance; any other instance refuses with `gone`. Silent connections are
 * replaced as `connection-rules.ts` says.
 */
export class StreamNetwork<P extends Protocol<M, E>, M, E> {
  readonly watches: SimWatches<P, M, E>;
  readonly #world: SimWorld<P, E>;
  readonly #handlers: HandlerRunner<P, M, E>;
  readonly #encoder: MessageEncoder<M>;
  readonly #sessions: SimReplayGuard<P, E> | undefined;
  readonly #segments: TcpSegments<P, E>;
  readonly #bytesMax: number;

  constructor(
    world: SimWorld<P, E>,
    handlers: HandlerRunner<P, M, E>,
    { encoder, trafficShaper, sessions }: TransportContext<P, M, E>,
    bytesMax: number,
  ) {
    this.#bytesMax = bytesMax;
    this.#world = world;
    this.#handlers = handlers;
    this.#encoder = encoder;
    this.#sessions = sessions;
    this.#segments = new TcpSegments(world, trafficShaper);
    this.watches = new SimWatches(world, handlers, this.#segments);
  }

  send(node: SimNode<P, E>, to: Peer, message: M, token: number, lane: Lane): void {
    this.#sendOnLane(node, to, message, token, lane);
  }

  /** Calls `onSent` when the kernel has all messages sent so far, or when they have failed. */
  afterSent(node: SimNode<P, E>, to: Peer, lane: Lane, onSent: () => void): void {
    if (node.outbox !== undefined) {
      node.outbox.push(() => this.afterSent(node, to, lane, onSent));
      return;
    }
    const connection = connectionTableOf(node).findConnection(to, LANES.indexOf(lane));
    if (connection === undefined) onSent();
    else connection.afterSent(onSent);
  }

  /** Sends a packet on a stream, because one of the two nodes has no UDP. */
  sendPacket(node: SimNode<P, E>, to: Peer, message: M): void {
    this.#sendOnLane(node, to, message, 0, 'packets');
  }

  #sendOnLane(
    node: SimNode<P, E>,
    to: Peer,
    message: M,
    token: number,
    lane: (typeof LANES)[number],
  ): void {
    const payload = this.#encoder.encode(message);
    const { bytes } = this.#encoder;
    if (bytes > this.#bytesMax) {
      throw new UsageError(
        'MESSAGE_TOO_LARGE',
        `a message of ${bytes} B exceeds a stream message's ${this.#bytesMax}: cut it up`,
      );
    }
    this.#world.counters.streamMessages++;
    this.#world.countSent(node.index, 1, 0);
    this.#world.messageObserver?.handleSend(
      message,
      bytes + SEALED_FRAME_OVERHEAD_BYTES,
      node.index,
      to,
      this.#world.receiverOf(to),
    );
    const number = LANES.indexOf(lane);
    this.#sendOrDial(node, {
      to,
      token,
      lane: number,
      payload,
      bytes,
      reused: false,
      isRetry: false,
      sentAt: Infinity,
      arrived: false,
      onSent: undefined,
    });
  }

  /** Closes the connections of an instance that ends; `how` is what the other ends notice. */
  closeConnections(node: SimNode<P, E>, how: 'flush' | 'reset' | 'silence'): void {
    this.watches.closeAt(node, how === 'silence');
    const connections = node.streams?.connections ?? [];
    for (const connection of connections) {
      const isBusy = connection.outgoing.length > 0 || connection.unconfirmed.length > 0;
      if (how === 'flush' && isBusy) connection.isDraining = true;
      else this.#close(connection, how !== 'silence');
    }
  }

  /** Closes the connections that the node's listener accepted. */
  closeAccepted(node: SimNode<P, E>): void {
    this.watches.closeAt(node, false);
    for (const connection of node.streams?.connections ?? []) {
      if (connection.target === undefined) this.#close(connection, true);
    }
  }

  /** Loses all connections of a node that has a new address. The other ends are not notified. */
  loseConnections(node: SimNode<P, E>): void {
    this.watches.closeAt(node, true);
    for (const connection of node.streams?.connections ?? []) {
      connection.hasOldAddress = true;
      this.#failConnection(connection, 'lost');
    }
  }

  /** Drops all further segments of the open connections of one node, or of all nodes. */
  forgetFlows(only: SimNode<P, E> | undefined): void {
    this.watches.forget(only);
    for (const node of only === undefined ? this.#world.nodes : [only]) {
      for (const connection of node.streams?.connections ?? []) {
        if (connection.other !== undefined)
          connection.isForgotten = connection.other.isForgotten = true;
      }
    }
  }

  #sendOrDial(node: SimNode<P, E>, send: StreamSend): void {
    if (node.outbox !== undefined) {
      node.outbox.push(() => this.#sendOrDial(node, send));
      return;
    }
    const connection = connectionTableOf(node).findConnection(send.to, send.lane);
    if (connection === undefined) {
      const dialled = this.#dial(node, send.to, send.lane);
      dialled.outgoing.push(send);
      connectionTableOf(node).register(send.to, dialled);
    } else if (connection.hasRoom(send)) {
      connection.outgoing.push(send);
      if (connection.other !== undefined) {
        send.reused = true;
        this.#transmit(connection, send);
      }
    } else if (send.lane !== PACKET_LANE) {
      invariantBroken('sent more at once than a stream can queue');
      this.#world.runAfter(0, () => this.#reportFailure(connection, send, 'local'));
    }
  }

  /** `onConnected` runs when the kernels have connected. */
  #dial(
    node: SimNode<P, E>,
    to: Peer,
    lane: number,
    onConnected?: () => void,
  ): NodeConnection<P, E> {
    const world = this.#world;
    world.counters.dials++;
    const connection = new SimConnection(node, lane, to, world.now);
    connectionTableOf(node).connections.add(connection);
    if (node.hasFault('descriptors')) {
      world.runAfter(0, () => this.#failConnection(connection, 'local'));
      return connection;
    }
    const address = world.book.addressOf(to);
    this.#segments.send(node, world.nodeAt(address)?.index ?? NO_NODE, {
      bytes: SEGMENT_HEADER_BYTES,
      isWanted: () => !connection.isClosed && !connection.hasOldAddress,
      handleArrival: () => {
        const machine = world.nodeAt(address);
        if (machine === undefined || machine.state === NodeState.Off) return false;
        if (machine.tcpFault === 'drops') return false;
        return this.#handleDial(connection, machine, onConnected);
      },
      handleRejection: () => this.#failConnection(connection, 'refused'),
      handleTimeout: () => this.#failConnection(connection, 'lost'),
    });
    return connection;
  }

  /** Handles a dial at the receiving machine. Its kernel accepts or refuses. */
  #handleDial(
    connection: NodeConnection<P, E>,
    machine: SimNode<P, E>,
    onConnected: (() => void) | undefined,
  ): boolean {
    if (!machine.isListening || machine.tcpFault === 'rejects') {
      return this.#segments.sendReply(machine, connection.node.index, () =>
        this.#failConnection(connection, 'refused'),
      );
    }
    const { instance } = machine;
    return this.#segments.sendReply(machine, connection.node.index, () => {
      if (connection.isClosed) return;
      if (machine.tcpFault === 'accepts-and-closes') this.#failConnection(connection, 'lost');
      else
        this.#handlers.deliver(connection.node, () => {
          if (connection.isClosed) return;
          this.#openConnection(connection, machine, instance);
          onConnected?.();
        });
    });
  }

  #openConnection(
    connection: NodeConnection<P, E>,
    machine: SimNode<P, E>,
    instance: number,
  ): void {
    const other = new SimConnection(machine, connection.lane, undefined, this.#world.now);
    connection.receivedAt = this.#world.now;
    connection.other = other;
    other.other = connection;
    // The instance has ended since it accepted.
    other.isClosed = machine.instance !== instance || !machine.isListening;
    this.#world.countSent(connection.node.index, 0, HANDSHAKE_BYTES);
    if (!other.isClosed) {
      connectionTableOf(machine).connections.add(other);
      this.#world.countSent(machine.index, 0, HANDSHAKE_BYTES);
    }
    this.#closeWhenIdle(connection);
    for (const send of connection.outgoing) this.#transmit(connection, send);
  }

  #transmit(connection: NodeConnection<P, E>, send: StreamSend): void {
    const other = connection.other!;
    connection.usedAt = send.sentAt = this.#world.now;
    if (this.#world.network.links.isOn) connection.congestionWindow ??= new CongestionWindow();
    const bytes = send.bytes + SEALED_FRAME_OVERHEAD_BYTES;
    this.#world.countSent(connection.node.index, 0, bytes);
    const segment: Segment = {
      bytes,
      isWanted: () => !connection.isClosed && !connection.hasOldAddress && !send.arrived,
      handleArrival: (isWhole) => this.#handleSegment(connection, other, send, isWhole),
      handleRejection: () => this.#handleReset(connection),
      handleLoss: () => this.#startChecks(connection),
    };
    this.#segments.send(connection.node, other.node.index, segment, connection.congestionWindow);
  }

  /**
   * Handles a message, or its first part, at the receiving machine. Returns false if the machine
   * does not answer.
   */
  #handleSegment(
    connection: NodeConnection<P, E>,
    other: NodeConnection<P, E>,
    send: StreamSend,
    isWhole: boolean,
  ): boolean {
    const { node } = other;
    const tcp = other.target === undefined ? node.tcpFault : undefined;
    if (node.state === NodeState.Off || tcp === 'drops' || other.hasOldAddress) return false;
    if (other.isForgotten || !this.#isAcknowledged(connection, other)) return false;
    if (other.isClosed || tcp === 'rejects') {
      return this.#segments.sendReply(node, connection.node.index, () =>
        this.#handleReset(connection),
      );
    }
    // A receipt would be there a moment later. It is not sent, because that would cost events.
    if (send === connection.outgoing[0]) connection.receivedAt = other.receivedAt = this.#world.now;
    if (!isWhole) return true;
    send.arrived = true;
    connection.usedAt = this.#world.now;
    while (connection.outgoing[0]?.arrived === true) {
      const first = connection.outgoing.shift()!;
      callAfterSent(first);
      if (connection.target !== undefined && !connection.isHandshakeDone)
        connection.unconfirmed.push(first);
      this.#handlers.deliver(node, () => this.#handleMessage(other, connection, first));
    }
    this.#closeIfDrained(connection);
    return true;
  }

  /** False if no acknowledgement has returned for so long that the kernel sends no new data. */
  #isAcknowledged(connection: NodeConnection<P, E>, other: NodeConnection<P, E>): boolean {
    const { network, now } = this.#world;
    const isCut = network.partitions.between(other.node.index, connection.node.index) === 'drop';
    connection.unacknowledgedSince = isCut
      ? Math.min(connection.unacknowledgedSince, now)
      : Infinity;
    return now - connection.unacknowledgedSince < RETRANSMIT_MS;
  }

  /** Only a connection that has lost a segment can be silent, so others need no timer. */
  #startChecks(connection: NodeConnection<P, E>): void {
    if (connection.isChecked) return;
    connection.isChecked = true;
    this.#world.runAfter(CHECK_INTERVAL_MS, () => this.#checkSilence(connection));
  }

  #checkSilence(connection: NodeConnection<P, E>): void {
    const { node, oldestSend, standby } = connection;
    const { now } = this.#world;
    const silentMs = connection.silentMs(now);
    const isStuck = standby?.other !== undefined && now - standby.receivedAt > SILENCE_MS;
    if (standby?.isClosed === false && (isStuck || silentMs <= SILENCE_MS))
      this.#close(standby, true);
    connection.isChecked = false;
    if (oldestSend === undefined) return;
    this.#startChecks(connection);
    if (silentMs <= SILENCE_MS || node.inbox !== undefined) return;
    if (silentMs > IDLE_MS || !connectionTableOf(node).isInUse(connection)) {
      this.#failConnection(connection, 'lost');
    } else if (standby?.isClosed !== false && !connection.isDraining) {
      const next = this.#dial(node, oldestSend.to, connection.lane, () => {
        const reply = (): void =>
          this.#sendFrame(next.other!, next, () => this.#replace(connection, next));
        this.#sendFrame(next, next.other!, reply);
      });
      connection.standby = next;
    }
  }

  /** Lets an open standby take over, if the connection is still silent. */
  #replace(connection: NodeConnection<P, E>, standby: NodeConnection<P, E>): void {
    const { isRepeatable, node, outgoing, unconfirmed } = connection;
    connection.standby = undefined;
    if (connection.silentMs(this.#world.now) <= SILENCE_MS) return this.#close(standby, true);
    coverageMark('connection-replaced');
    connectionTableOf(node).moveRoutes(connection, standby);
    this.#close(connection, true);
    for (const send of [...unconfirmed, ...outgoing]) {
      if (isRepeatable && !send.isRetry) this.#repeat(node, send);
      else this.#reportFailure(connection, send, 'lost');
    }
  }

  #repeat(node: SimNode<P, E>, send: StreamSend): void {
    this.#sendOrDial(node, { ...send, reused: false, isRetry: true, arrived: false });
  }

  /** Chooses the connection for replies, after a message has arrived on this one. */
  #settle(connection: NodeConnection<P, E>, from: NodeConnection<P, E>): void {
    const table = connectionTableOf(connection.node);
    const present = table.findConnection(from.self, connection.lane);
    if (present === connection) return;
    if (present?.other !== undefined && present.silentMs(this.#world.now) <= SILENCE_MS) {
      if (!takesOver(connection, present, connection.node.nodeId < from.node.nodeId)) return;
      // Keeps the order, as a live host does by waiting.
      if (wereDialledTogether(connection, present) && present.outgoing.length > 0) return;
    }
    table.register(from.self, connection);
  }

  #handleMessage(
    connection: NodeConnection<P, E>,
    from: NodeConnection<P, E>,
    send: StreamSend,
  ): void {
    if (connection.isClosed || connection.isDraining || connection.isRefusing) return;
    if (
      connection.target === undefined &&
      !connection.isHandshakeDone &&
      !this.#handleFirstFrame(connection, from)
    )
      return;
    this.#settle(connection, from);
    this.#handlers.receive(connection.node, from.self, send.payload);
  }

  /** Handles the dialler's first frame. Returns false if this node refuses the connection. */
  #handleFirstFrame(connection: NodeConnection<P, E>, dialler: NodeConnection<P, E>): boolean {
    connection.isHandshakeDone = true;
    if (dialler.node.cluster !== connection.node.cluster) {
      this.#handlers.reportWrongCluster(connection.node, dialler.self);
      this.#refuseConnection(connection, dialler, 'lost', () => {
        this.#handlers.reportWrongCluster(dialler.node, connection.self);
      });
      return false;
    }
    const target = dialler.target!;
    if (target !== connection.self && !this.#world.book.isAnyone(target)) {
      this.#refuseConnection(connection, dialler, 'gone', () => {});
      return false;
    }
    this.#sessions?.acceptSender(connection.node, dialler.self);
    this.#sendFrame(connection, dialler, () => {
      dialler.isHandshakeDone = true;
      dialler.openedAt = this.#world.now;
      this.#sessions?.acceptSender(dialler.node, connection.self);
      dialler.unconfirmed = [];
      const table = connectionTableOf(dialler.node);
      if (table.isInUse(dialler)) table.register(connection.self, dialler);
      this.#closeIfDrained(dialler);
    });
    return true;
  }

  #refuseConnection(
    connection: NodeConnection<P, E>,
    dialler: NodeConnection<P, E>,
    reason: SendFailure,
    onReceived: () => void,
  ): void {
    this.#sendFrame(connection, dialler, () => {
      onReceived();
      this.#failConnection(dialler, reason);
    });
    connection.isRefusing = true;
    connection.node.streams?.remove(connection);
  }

  /** Sends a frame of the host itself to the other end, which then calls `run`. */
  #sendFrame(connection: NodeConnection<P, E>, other: NodeConnection<P, E>, run: () => void): void {
    let arrived = false;
    const { node } = connection;
    this.#segments.send(node, other.node.index, {
      bytes: SEGMENT_HEADER_BYTES,
      isWanted: () => !arrived && !other.isClosed && node.state !== NodeState.Off,
      handleArrival: () => {
        if (other.node.state === NodeState.Off || other.hasOldAddress || other.isForgotten)
          return false;
        arrived = true;
        this.#handlers.deliver(other.node, () => {
          if (!other.isClosed) run();
        });
        return true;
      },
      handleRejection: () => this.#handleReset(connection),
      handleLoss: () => this.#startChecks(other),
    });
  }

  /** Handles a reset. Messages sent on a reused connection are dialled again, once. */
  #handleReset(connection: NodeConnection<P, E>): void {
    this.#handlers.deliver(connection.node, () => {
      if (connection.isClosed) return;
      const { outgoing, unconfirmed } = connection;
      this.#close(connection, false);
      for (const send of unconfirmed) this.#reportFailure(connection, send, 'lost');
      for (const send of outgoing) {
        if (send.reused && !send.isRetry && !connection.isDraining) {
          this.#repeat(connection.node, send);
        } else {
          this.#reportFailure(connection, send, 'lost');
        }
      }
    });
  }

  /** Closes a failed connection and reports its messages as failed. */
  #failConnection(connection: NodeConnection<P, E>, reason: SendFailure): void {
    this.#handlers.deliver(connection.node, () => {
      if (connection.isClosed) return;
      const { outgoing, unconfirmed } = connection;
      this.#close(connection, true);
      for (const send of unconfirmed) this.#reportFailure(connection, send, reason);
      for (const send of outgoing) this.#reportFailure(connection, send, reason);
    });
  }

  #reportFailure(connection: NodeConnection<P, E>, send: StreamSend, reason: SendFailure): void {
    const { node } = connection;
    if (node.instance !== connection.instance || !node.isListening) return;
    this.#handlers.unreachable(node, send.to, send.token, reason);
    callAfterSent(send);
  }

  #closeIfDrained(connection: NodeConnection<P, E>): void {
    const isIdle = connection.outgoing.length === 0 && connection.unconfirmed.length === 0;
    if (connection.isDraining && isIdle && !connection.isClosed) this.#close(connection, true);
  }

  /** With `resetsOther` the kernel resets the other end, if it can reach it. */
  #close(connection: NodeConnection<P, E>, resetsOther: boolean): void {
    connection.isClosed = true;
    connection.outgoing = [];
    connection.unconfirmed = [];
    connection.node.streams?.remove(connection);
    const { other } = connection;
    if (!resetsOther || other === undefined || other.isClosed) return;
    if (connection.hasOldAddress || other.hasOldAddress || other.isForgotten) return;
    this.#segments.sendReply(connection.node, other.node.index, () => this.#handleReset(other));
  }

  #closeWhenIdle(connection: NodeConnection<P, E>): void {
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
      this.#close(connection, false);
      this.#close(other, false);
    };
    this.#world.runAfter(IDLE_MS, check);
  }
}

function callAfterSent({ onSent }: StreamSend): void {
  for (const call of onSent ?? []) call();
}

function connectionTableOf<P, E>(node: SimNode<P, E>): ConnectionTable<SimNode<P, E>> {
  node.streams ??= new ConnectionTable();
  return node.streams;
}
