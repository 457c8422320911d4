/**
 * The adapter of one namespace: what socket.io calls. It has no timer and no state about other
 * servers. It still sends after `close`, because a dynamic namespace closes before the `disconnect`
 * listeners of its last socket run.
 */
import { Adapter, MessageType } from 'socket.io-adapter';
import type { BroadcastOptions, Room, Session, SocketId } from 'socket.io-adapter';
import * as local from './local-sockets.ts';
import type { Namespaces } from './namespaces.ts';
import { REQUEST_TIMEOUT_MS } from './requests.ts';
import type { ServerMessage } from './server-message.ts';

export class NamespaceAdapter extends Adapter {
  readonly #namespaces: Namespaces;
  readonly #name: string;
  /** Restored sockets that are not connected yet, with the packets that they miss meanwhile. */
  #restored: Map<SocketId, () => unknown[][]> | undefined;

  /** @throws UsageError HANDLER_TAKEN or NOT_PERMITTED */
  constructor(namespace: Adapter['nsp'], namespaces: Namespaces) {
    super(namespace);
    this.#namespaces = namespaces;
    this.#name = namespace.name;
    namespaces.attach(this);
  }

  override close(): Promise<void> | undefined {
    return this.#namespaces.detach(this);
  }

  override serverCount(): Promise<number> {
    return Promise.resolve(1 + this.#namespaces.serversOf(this.#name).length);
  }

  override broadcast(packet: local.Packet, opts: BroadcastOptions): void {
    const stored = this.#namespaces.recovery?.storeOwn(this.#name, packet, opts);
    const data = { opts: local.fromOptions(opts), packet, stamp: stored?.stamp };
    const isSent = this.#send(MessageType.BROADCAST, data, opts);
    const adapters = this.#adapters(opts);
    // An unusable value throws here, also without local receivers.
    if (isSent && !local.mayHaveSockets(adapters, opts.rooms)) return;
    local.broadcast(adapters, stored?.packet ?? packet, opts);
  }

  /** socket.io expects one client count from each server that `serverCount` includes now. */
  override broadcastWithAck(
    packet: local.Packet,
    opts: BroadcastOptions,
    onClientCount: (clientCount: number) => void,
    ack: (value: unknown) => void,
  ): void {
    const servers = this.#namespaces.serversOf(this.#name);
    const missingAcks = new Map<string, number>();
    const handle = (server: string, response: ServerMessage | undefined): boolean => {
      const missing = missingAcks.get(server);
      if (missing === undefined) {
        const hasCount = response?.type === MessageType.BROADCAST_CLIENT_COUNT;
        const count = hasCount ? response.data.clientCount : 0;
        missingAcks.set(server, count);
        onClientCount(count);
      } else if (response?.type === MessageType.BROADCAST_ACK) {
        missingAcks.set(server, missing - 1);
        ack(response.data.packet);
      }
      return missingAcks.get(server) === 0;
    };
    if (opts.flags?.local) for (const server of servers) handle(server, undefined);
    else {
      const request = { servers, timeoutMs: opts.flags?.timeout, handle };
      const requestId = this.#namespaces.requests.start(request);
      this.#send(MessageType.BROADCAST, { opts: local.fromOptions(opts), packet, requestId });
    }
    onClientCount(local.broadcastWithAck(this.#adapters(opts), packet, opts, ack));
  }

  override addSockets(opts: BroadcastOptions, rooms: Room[]): void {
    this.#command(MessageType.SOCKETS_JOIN, opts, { rooms });
  }

  override delSockets(opts: BroadcastOptions, rooms: Room[]): void {
    this.#command(MessageType.SOCKETS_LEAVE, opts, { rooms });
  }

  override disconnectSockets(opts: BroadcastOptions, close: boolean): void {
    this.#command(MessageType.DISCONNECT_SOCKETS, opts, { close });
  }

  override async fetchSockets(opts: BroadcastOptions): Promise<local.SocketDetails[]> {
    const here = local.fetchSockets(this.#adapters(opts), opts);
    if (opts.flags?.local) return here;
    const data = { opts: local.fromOptions(opts) };
    const type = MessageType.FETCH_SOCKETS;
    const { error, responses } = await this.#ask(type, data, opts.flags?.timeout);
    if (error !== null) throw error;
    const others = responses.flatMap((response) =>
      response.type === MessageType.FETCH_SOCKETS_RESPONSE ? response.data.sockets : [],
    );
    return [...(await here), ...others];
  }

  /** Returns the rooms of all servers, as the Redis adapter does. */
  async allRooms(): Promise<Set<Room>> {
    const sockets = await this.fetchSockets({ rooms: new Set() });
    return new Set(sockets.flatMap(({ rooms }) => [...rooms]));
  }

  override serverSideEmit(packet: unknown[]): void {
    const type = MessageType.SERVER_SIDE_EMIT;
    const ack = packet.at(-1);
    if (typeof ack !== 'function') {
      this.#send(type, { packet });
      return;
    }
    void this.#ask(type, { packet: packet.slice(0, -1) }).then(({ error, responses }) => {
      const values = responses.flatMap((response) =>
        response.type === MessageType.SERVER_SIDE_EMIT_RESPONSE ? [response.data.packet] : [],
      );
      return ack(error, values);
    });
  }

  override persistSession(session: Omit<Session, 'missedPackets'>): void {
    this.#namespaces.recovery?.persist(this.#name, session);
  }

  override async restoreSession(pid: string, offset: string): Promise<Session> {
    const restored = await this.#namespaces.recovery?.restore(this.#name, pid, offset);
    if (restored === undefined) return null as never; // The type of socket.io lacks null.
    (this.#restored ??= new Map()).set(restored.session.sid, restored.laterPackets);
    return restored.session;
  }

  /** socket.io calls it for the own room of a socket at the moment when broadcasts reach it. */
  override addAll(id: SocketId, rooms: Set<Room>): void {
    void super.addAll(id, rooms);
    const laterPackets = this.#restored?.get(id);
    const socket = laterPackets && this.nsp.sockets.get(id);
    if (!socket) return;
    this.#restored!.delete(id);
    for (const data of laterPackets()) socket.packet({ type: local.EVENT, data });
  }

  override delAll(id: SocketId): void {
    this.#restored?.delete(id);
    super.delAll(id);
  }

  #command(type: local.Command['type'], opts: BroadcastOptions, fields: object): void {
    const data = { opts: local.fromOptions(opts), ...fields };
    this.#send(type, data, opts);
    local.applyCommand(this.#adapters(opts), { nsp: this.#name, type, data } as local.Command);
  }

  /** Sends a request that each server answers once. */
  #ask(type: MessageType, data: object, timeoutMs?: number): Promise<Answers> {
    return new Promise((resolve) => {
      const responses: ServerMessage[] = [];
      const requestId = this.#namespaces.requests.start({
        servers: this.#namespaces.serversOf(this.#name),
        timeoutMs: timeoutMs || REQUEST_TIMEOUT_MS,
        handle: (_, response) => {
          if (response !== undefined) responses.push(response);
          return true;
        },
        end: (missing) => {
          const error =
            missing > 0 ? new Error(`timeout reached: missing ${missing} responses`) : null;
          resolve({ error, responses });
        },
      });
      this.#send(type, { ...data, requestId });
    });
  }

  /** Returns true if the message is on its way. */
  #send(type: MessageType, data: object, opts?: BroadcastOptions): boolean {
    if (opts?.flags?.local) return false;
    return this.#namespaces.transport.send({ nsp: this.#name, type, data } as ServerMessage);
  }

  #adapters({ flags }: BroadcastOptions): readonly Adapter[] {
    const open = flags?.local ? [] : this.#namespaces.adaptersOf(this.#name);
    return open.includes(this) ? open : [...open, this];
  }
}

interface Answers {
  readonly error: Error | null;
  readonly responses: readonly ServerMessage[];
}
