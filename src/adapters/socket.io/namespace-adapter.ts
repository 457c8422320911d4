/**
 * The adapter of one namespace. It reports a member that is gone as a closed server.
 *
 * Broadcasts and commands apply to local sockets during the call. The base class applies them in a
 * microtask, when rooms and values may have changed.
 */
import { Adapter, ClusterAdapterWithHeartbeat, MessageType } from 'socket.io-adapter';
import type { BroadcastOptions, ClusterMessage, ClusterResponse, Room } from 'socket.io-adapter';
import type { ServerMessage } from './server-message.ts';
import type { NamespaceListener, ServerTransport } from './server-transport.ts';

/** Servers that a broadcast with acknowledgements counts, and those without a client count yet. */
interface AckRequest {
  readonly counted: Set<string>;
  readonly missing: Set<string>;
}

export class NamespaceAdapter extends ClusterAdapterWithHeartbeat implements NamespaceListener {
  readonly #transport: ServerTransport;
  readonly #servers = new Set<string>();
  readonly #ackRequests = new Map<string, AckRequest>();
  #isClosed = false;

  constructor(namespace: unknown, transport: ServerTransport) {
    // The transport reports closed servers. Heartbeats count a server again after a failed send.
    super(namespace, { heartbeatTimeout: Infinity });
    this.#transport = transport;
    this.publish({ type: MessageType.HEARTBEAT });
  }

  /** Sends nothing, because the transport calls `greetServer` for each server. */
  override init(): void {}

  override close(): void {
    if (this.#isClosed) return;
    super.close();
    this.#isClosed = true;
    this.#transport.detach(this.nsp.name);
    for (const server of this.#servers) this.removeServer(server);
  }

  override broadcast(packet: unknown, opts: BroadcastOptions): Promise<void> {
    const isSent = this.#sendToOthers(MessageType.BROADCAST, opts, { packet });
    // An unusable value throws here, also without local receivers.
    if (!isSent || this.#mayHaveSocketsIn(opts.rooms)) {
      Adapter.prototype.broadcast.call(this, packet, opts);
    }
    return DONE;
  }

  override addSockets(opts: BroadcastOptions, rooms: Room[]): Promise<void> {
    this.#sendToOthers(MessageType.SOCKETS_JOIN, opts, { rooms });
    Adapter.prototype.addSockets.call(this, opts, rooms);
    return DONE;
  }

  override delSockets(opts: BroadcastOptions, rooms: Room[]): Promise<void> {
    this.#sendToOthers(MessageType.SOCKETS_LEAVE, opts, { rooms });
    Adapter.prototype.delSockets.call(this, opts, rooms);
    return DONE;
  }

  override disconnectSockets(opts: BroadcastOptions, close: boolean): Promise<void> {
    this.#sendToOthers(MessageType.DISCONNECT_SOCKETS, opts, { close });
    Adapter.prototype.disconnectSockets.call(this, opts, close);
    return DONE;
  }

  greetServer(server: string): void {
    this.#transport.send({ ...this.#header, type: MessageType.INITIAL_HEARTBEAT }, server);
  }

  removeServer(server: string): void {
    if (!this.#servers.delete(server)) return;
    // The base class ends only `fetchSockets` and `serverSideEmit`.
    for (const [requestId, { counted, missing }] of this.#ackRequests) {
      if (!missing.delete(server)) continue;
      counted.delete(server);
      const data = { requestId, clientCount: 0 };
      this.onResponse({ ...this.#header, type: MessageType.BROADCAST_CLIENT_COUNT, data });
    }
    this.#deliver(server, { ...this.#header, type: MessageType.ADAPTER_CLOSE });
  }

  ignores(server: string, rooms: readonly Room[]): boolean {
    return this.#servers.has(server) && !this.#mayHaveSocketsIn(rooms);
  }

  handleMessage(server: string, message: ServerMessage): void {
    if (message.type === MessageType.ADAPTER_CLOSE) return this.removeServer(server);
    if (message.type === MessageType.INITIAL_HEARTBEAT) {
      // The base class would answer to all servers.
      const heartbeat = { ...this.#header, type: MessageType.HEARTBEAT } as const;
      this.#transport.send(heartbeat, server);
      return this.handleMessage(server, heartbeat);
    }
    if (message.type === MessageType.BROADCAST) {
      const { requestId, opts } = message.data;
      if (requestId === undefined && this.ignores(server, opts.rooms)) return;
    } else if (message.type === MessageType.BROADCAST_CLIENT_COUNT) {
      if (!this.#ackRequests.get(message.data.requestId)?.missing.delete(server)) return;
    } else if (message.type === MessageType.BROADCAST_ACK) {
      if (!this.#ackRequests.get(message.data.requestId)?.counted.has(server)) return;
    }
    this.#servers.add(server);
    this.#deliver(server, message);
  }

  /** Keeps a broadcast from delaying the heartbeat, because only a heartbeat shows its loss. */
  override publish(message: Parameters<ClusterAdapterWithHeartbeat['publish']>[0]): void {
    if (message.type === MessageType.BROADCAST)
      this.publishAndReturnOffset(message).catch(() => {});
    else super.publish(message);
  }

  protected override async doPublish(message: ClusterMessage): Promise<string> {
    if (message.type === MessageType.BROADCAST && message.data.requestId !== undefined) {
      const { requestId, opts } = message.data;
      const request = { counted: new Set(this.#servers), missing: new Set(this.#servers) };
      this.#ackRequests.set(requestId, request);
      setTimeout(() => this.#ackRequests.delete(requestId), opts.flags.timeout).unref();
    }
    if (!this.#isClosed) this.#transport.send(message);
    return ''; // Only connection state recovery reads this offset.
  }

  protected override async doPublishResponse(uid: string, reply: ClusterResponse): Promise<void> {
    if (!this.#isClosed) this.#transport.send(reply, uid.slice(UID_PREFIX.length));
  }

  get #header(): { readonly uid: string; readonly nsp: string } {
    return { uid: this.uid, nsp: this.nsp.name };
  }

  /** Returns true if the message is on its way. It has no uid, because receivers replace that. */
  #sendToOthers(type: MessageType, opts: BroadcastOptions, fields: object): boolean {
    const { rooms, except = [], flags } = opts;
    if (this.#isClosed || flags?.local) return false;
    const data = { opts: { rooms: [...rooms], except: [...except], flags }, ...fields };
    return this.#transport.send({ nsp: this.nsp.name, type, data } as ClusterMessage);
  }

  /** Saves work, because the base class encodes a packet before it looks for its receivers. */
  #mayHaveSocketsIn(rooms: Iterable<Room>): boolean {
    let isForAll = true;
    for (const room of rooms) {
      if (this.rooms.has(room)) return true;
      isForAll = false;
    }
    return isForAll;
  }

  /** Replaces the uid, so a member counts as one server at most. */
  #deliver(server: string, message: ServerMessage): void {
    this.onMessage({ ...message, uid: UID_PREFIX + server } as ClusterMessage);
  }
}

/** Result of methods that are not `async`, because socket.io would not catch their rejection. */
const DONE = Promise.resolve();
/** The base class does not count the uid `emitter`, which is a valid name of a member. */
const UID_PREFIX = 'member:';
