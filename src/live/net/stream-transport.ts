import { connect, type Socket } from 'node:net';
import { PACKET_QUEUE_BYTES_MAX, formatAddress, ipOf, portOf } from '../../core/index.ts';
import type {
  Address,
  Lane,
  NodeId,
  Peer,
  SendFailure,
  StreamOpen,
  StreamLane,
} from '../../core/index.ts';
import { Connection, type ConnectionListener } from './connection.ts';
import type { InstanceContext } from './instance-context.ts';
import type { EncodedSend } from './unconfirmed-sends.ts';
import { readFileSync } from 'node:fs';

const DIAL_TIMEOUT_MS = 5_000;

/** Time to send the remaining data when the instance ends. */
const FLUSH_TIMEOUT_MS = 1_000;

const CHECK_INTERVAL_MS = 1_000;

/** Streams for packets. The longest unused one is closed for a new one. */
const PACKET_STREAMS_MAX = 64;

const PACKET_TOKEN = 0;

export interface StreamTransportOptions {
  /** Called after the other node has proved its nodeId, its cluster and its key. */
  readonly onOpened: (nodeId: NodeId) => void;
  /** The body never changes afterwards. */
  readonly onMessage: (from: Peer, body: Uint8Array) => void;
  /** Called once for each failed send, after `send` has returned. */
  readonly onFailed: (send: EncodedSend, why: SendFailure) => void;
}

/**
 * Chooses a TCP connection for each send of one instance.
 *
 * There is one connection for each route and lane. A reply uses the connection of the last message
 * from that route. If there are too many connections, the longest unused one is closed. If all are
 * in use, a new dial fails with `local`, and an incoming connection is rejected.
 *
 * Without UDP, packets use streams of their own lane. They stay unreliable: a full queue drops
 * them, and only the failure `gone` is reported.
 */
export class StreamTransport implements ConnectionListener {
  readonly #context: InstanceContext;
  readonly #options: StreamTransportOptions;
  readonly #limits = connectionLimits();
  readonly #connections = new Set<Connection>();
  readonly #routes: Readonly<Record<StreamLane, Map<Peer, Connection>>> = {
    control: new Map(),
    bulk: new Map(),
    packets: new Map(),
  };
  /** Routes of each connection, pinned in the route book: the dialled one and that of `open`. */
  readonly #peers = new Map<Connection, Peer[]>();
  #isCheckScheduled = false;
  #isClosed = false;
  #onAllClosed: (() => void) | undefined;

  constructor(context: InstanceContext, options: StreamTransportOptions) {
    this.#context = context;
    this.#options = options;
  }

  get count(): number {
    return this.#connections.size;
  }

  /** The body must not change afterwards. */
  send(send: EncodedSend): void {
    this.#context.book.pin(send.peer);
    this.#dispatch(send);
  }

  /** Calls `onSent` when all sends so far have left this process, or have failed. */
  afterSent(peer: Peer, lane: Lane, onSent: () => void): void {
    const connection = this.#routes[lane].get(peer);
    if (connection === undefined) onSent();
    else connection.afterSent(onSent);
  }

  /** Sends a packet over a stream. The body must not change afterwards. */
  sendPacket(peer: Peer, body: Uint8Array): void {
    const { book, counters } = this.#context;
    const existing = this.#routes.packets.get(peer);
    if (
      existing?.isUsable === true &&
      existing.queuedBytes + body.length > PACKET_QUEUE_BYTES_MAX
    ) {
      counters.packetsDropped++;
      return;
    }
    counters.packetsStreamed++;
    book.pin(peer);
    this.#dispatch({ peer, token: PACKET_TOKEN, lane: 'packets', body, isRetry: false });
  }

  /** Handles an incoming connection. */
  accept(socket: Socket): void {
    const { counters, impairments, now, rejections } = this.#context;
    const source = formatAddress(socket.remoteAddress ?? '', socket.remotePort ?? 0) ?? 'closed';
    if (impairments.streamCut('in', source) !== undefined) {
      destroySocket(socket);
      return;
    }
    counters.inputs++;
    counters.accepts++;
    this.#limitUnidentified(ipOf(source));
    if (this.#makeRoom()) {
      const stream = this.#context.tls?.()?.accept(socket) ?? socket;
      this.#add(new Connection(this.#context, stream, this, source));
    } else {
      rejections.count('connections', source, now(), ipOf(source));
      destroySocket(socket);
    }
  }

  /** Sends the remaining data, for a second at most, and closes all connections. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.shutDown();
    if (this.#connections.size === 0) return;
    const closed = new Promise<void>((resolve) => {
      this.#onAllClosed = resolve;
    });
    const timeout = setTimeout(() => {
      for (const connection of this.#connections) connection.destroy('local');
    }, FLUSH_TIMEOUT_MS);
    await closed;
    clearTimeout(timeout);
  }

  /** Closes the connections that use a removed key. */
  forgetKey(fingerprint: string): void {
    for (const connection of this.#connections) {
      if (connection.keyFingerprint === fingerprint) connection.handleKeyRemoved();
    }
  }

  onOpen(connection: Connection, open: StreamOpen): void {
    const { book } = this.#context;
    if (connection.isDialled) this.#handleDialOpened(connection, open);
    this.#options.onOpened(open.sender);
    book.startHandler();
    this.#assignRoute(connection, book.peer(open.address, open.sender));
    book.endHandler();
    if (connection.lane === 'packets') this.#trimPacketStreams(connection);
  }

  #handleDialOpened({ source }: Connection, open: StreamOpen): void {
    const { observedAddresses, onIntroduced, tcpBlockDetector } = this.#context;
    tcpBlockDetector.handleDialOpened();
    observedAddresses.learn(open.address, source);
    // The node advertises another address than the dialled one.
    if (source !== open.address) onIntroduced(source, open.sender);
  }

  onMessage(connection: Connection, body: Uint8Array): void {
    const from = this.#peers.get(connection)?.at(-1);
    if (from === undefined || connection.lane === undefined) return;
    if (this.#breakIfCut(connection, this.#context.book.addressOf(from))) return;
    this.#routes[connection.lane].set(from, connection);
    this.#options.onMessage(from, body);
  }

  onCompleted(send: EncodedSend, why: SendFailure | undefined): void {
    if (why !== undefined && !this.#isClosed) this.#reportFailure(send, why);
    this.#context.book.forget(send.peer);
  }

  onRetry(send: EncodedSend): void {
    if (this.#isClosed) this.#context.book.forget(send.peer);
    else this.#dispatch({ ...send, isRetry: true });
  }

  onClosed(connection: Connection): void {
    this.#connections.delete(connection);
    const { lane } = connection;
    for (const peer of this.#peers.get(connection) ?? []) {
      this.#context.book.forget(peer);
      if (lane === undefined || this.#routes[lane].get(peer) !== connection) continue;
      this.#routes[lane].delete(peer);
    }
    this.#peers.delete(connection);
    if (this.#connections.size === 0) this.#onAllClosed?.();
  }

  #dispatch(send: EncodedSend): void {
    const existing = this.#routes[send.lane].get(send.peer);
    if (this.#failIfCut(send, existing)) return;
    const connection = existing?.isUsable ? existing : this.#dial(send);
    if (!connection?.send(send)) setImmediate(() => this.onCompleted(send, 'local'));
  }

  /** Lets a send fail if an impairment cuts it off. Returns true in that case. */
  #failIfCut(send: EncodedSend, existing: Connection | undefined): boolean {
    const { book, impairments } = this.#context;
    if (!impairments.isOn) return false;
    const direction = existing?.isUsable === true && !existing.isDialled ? 'in' : 'out';
    const cut = impairments.streamCut(direction, book.addressOf(send.peer));
    if (cut === undefined) return false;
    existing?.destroy('lost');
    const [why, delayMs] =
      cut === 'reject' ? (['refused', 0] as const) : (['lost', DIAL_TIMEOUT_MS] as const);
    setTimeout(() => this.onCompleted(send, why), delayMs).unref();
    return true;
  }

  /** Closes the connection if an impairment cuts it off. Returns true in that case. */
  #breakIfCut(connection: Connection, from: Address): boolean {
    const { impairments } = this.#context;
    if (!impairments.isOn) return false;
    const cut = impairments.streamCut(connection.isDialled ? 'out' : 'in', from);
    if (cut === undefined) return false;
    connection.destroy('lost');
    return true;
  }

  #reportFailure(send: EncodedSend, why: SendFailure): void {
    if (why === 'refused' || why === 'lost') {
      this.#context.tcpBlockDetector.handleDialFailure(this.#context.book.addressOf(send.peer));
    }
    if (send.lane !== 'packets' || why === 'gone') {
      this.#context.counters.failures[why]++;
      this.#options.onFailed(send, why);
    }
  }

  #dial(send: EncodedSend): Connection | undefined {
    if (!this.#makeRoom()) return undefined;
    const { observedAddresses, book, counters, timers } = this.#context;
    const address = book.addressOf(send.peer);
    const nodeId = book.nodeIdOf(send.peer);
    const target = observedAddresses.reachableAddress(address) ?? address;
    const [host, port] = [ipOf(target), portOf(target)];
    const socket = this.#context.tls?.()?.dial(host, port) ?? connect({ host, port });
    const dialled = { lane: send.lane, nodeId };
    const connection = new Connection(this.#context, socket, this, address, dialled);
    counters.dials++;
    this.#add(connection);
    this.#assignRoute(connection, send.peer);
    if (send.lane === 'packets') this.#trimPacketStreams(connection);
    timers.after(DIAL_TIMEOUT_MS, () => {
      if (connection.isDialling) connection.destroy('lost');
    });
    return connection;
  }

  #add(connection: Connection): void {
    this.#connections.add(connection);
    this.#scheduleCheck();
  }

  /** Uses this connection for further sends to the route. */
  #assignRoute(connection: Connection, peer: Peer): void {
    const { lane } = connection;
    if (lane === undefined) return;
    const peers = this.#peers.get(connection) ?? [];
    this.#peers.set(connection, peers);
    if (!peers.includes(peer)) {
      this.#context.book.pin(peer);
      peers.push(peer);
    }
    this.#routes[lane].set(peer, connection);
  }

  #scheduleCheck(): void {
    if (this.#isCheckScheduled || this.#connections.size === 0) return;
    this.#isCheckScheduled = true;
    this.#context.timers.after(CHECK_INTERVAL_MS, () => {
      this.#isCheckScheduled = false;
      const now = this.#context.now();
      for (const connection of this.#connections) connection.checkTimeouts(now);
      this.#scheduleCheck();
    });
  }

  /** Closes the oldest unidentified connection if there are too many. */
  #limitUnidentified(ip: string): void {
    const unidentified = [...this.#connections].filter((connection) => connection.isUnidentified);
    const sameIp = unidentified.filter((connection) => ipOf(connection.source) === ip);
    const oldest =
      sameIp.length >= this.#limits.unidentifiedPerIp
        ? sameIp[0]
        : unidentified.length >= this.#limits.unidentified
          ? unidentified[0]
          : undefined;
    if (oldest === undefined) return;
    this.#context.rejections.count(
      'unknown',
      oldest.source,
      this.#context.now(),
      ipOf(oldest.source),
    );
    oldest.destroy('lost');
  }

  /** Closes the longest unused stream for packets if there are too many. */
  #trimPacketStreams(newest: Connection): void {
    const others = [...this.#connections].filter(
      (connection) => connection.lane === 'packets' && connection !== newest,
    );
    if (others.length < PACKET_STREAMS_MAX) return;
    const idle = others.filter(({ hasPending }) => !hasPending);
    closeLongestUnused(idle.length > 0 ? idle : others);
  }

  /** Closes an unused connection if there are too many. Returns false if there is none. */
  #makeRoom(): boolean {
    if (this.#isClosed) return false;
    if (this.#connections.size < this.#limits.all) return true;
    const idle = [...this.#connections].filter(({ hasPending, isOpen }) => isOpen && !hasPending);
    closeLongestUnused(idle);
    return idle.length > 0;
  }
}

function closeLongestUnused(connections: readonly Connection[]): void {
  const [first, ...others] = connections;
  if (first === undefined) return;
  others.reduce((a, b) => (b.lastFrameAt < a.lastFrameAt ? b : a), first).destroy('lost');
}

function destroySocket(socket: Socket): void {
  socket.on('error', () => socket.destroy());
  socket.destroy();
}

/** Maximum numbers of TCP connections of one node. */
interface ConnectionLimits {
  readonly all: number;
  /** Accepted connections without an `open` frame. The oldest is closed for a new one. */
  readonly unidentified: number;
  /** Half of those, so that one IP cannot use all of them. */
  readonly unidentifiedPerIp: number;
}

/** Leaves half of the open files to the program. `limits`: the text of `/proc/self/limits`. */
export function connectionLimits(limits = readProcessLimits()): ConnectionLimits {
  const openFiles = Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
  const all = Math.max(CONNECTIONS_MIN, Math.min(CONNECTIONS_MAX, openFiles / 2));
  return { all, unidentified: all / 4, unidentifiedPerIp: all / 8 };
}

function readProcessLimits(): string {
  try {
    return readFileSync('/proc/self/limits', 'utf8');
  } catch {
    return ''; // Not Linux. Node.js raises the limit as far as the system allows.
  }
}

/** A seed has two connections with each joining node. */
const CONNECTIONS_MAX = 2048;
/** The protocol opens up to a few hundred at once. */
const CONNECTIONS_MIN = 512;
