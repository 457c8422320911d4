/**
 * The namespaces of one server. It knows which other servers have them, and handles their messages.
 *
 * A new namespace assumes that all servers have it, until they deny that. So its first request
 * misses no server. From then on, only opening and closing cause messages.
 */
import { MessageType, type Adapter } from 'socket.io-adapter';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import * as local from './local-sockets.ts';
import { Recovery } from './recovery.ts';
import { Requests } from './requests.ts';
import type { DataOf, MessageOf, ServerMessage } from './server-message.ts';
import { ServerTransport, type TransportListener } from './server-transport.ts';

interface Namespace {
  /** The newest one is last. */
  adapters: readonly Adapter[];
  readonly servers: Map<string, 'assumed' | 'confirmed'>;
}

export class Namespaces implements TransportListener {
  readonly transport: ServerTransport;
  readonly requests = new Requests();
  readonly report: (error: HearsayError) => void;
  /** Defined if the server has the option `connectionStateRecovery`. */
  recovery: Recovery | undefined;
  readonly #byName = new Map<string, Namespace>();
  #io: unknown;

  constructor(cluster: Cluster, name: string, onError: (error: HearsayError) => void) {
    this.report = onError;
    this.transport = new ServerTransport(cluster, name, this);
  }

  /** @throws UsageError HANDLER_TAKEN or NOT_PERMITTED */
  attach(adapter: Adapter): void {
    const { name, server: io } = adapter.nsp;
    if (this.#byName.size === 0) {
      this.transport.open();
      this.#io = io;
      const options = io.opts.connectionStateRecovery;
      this.recovery = options ? new Recovery(options.maxDisconnectionDuration, this) : undefined;
    } else if (io !== this.#io) {
      const advice = 'call createAdapter for each server, with its own "name" option';
      throw new UsageError('HANDLER_TAKEN', `socket.io: this adapter is already in use: ${advice}`);
    }
    const known = this.#byName.get(name);
    if (known !== undefined) {
      known.adapters = [...known.adapters.filter(({ sids }) => sids.size > 0), adapter];
      return;
    }
    this.#byName.set(name, { adapters: [adapter], servers: new Map() });
    for (const { server } of this.transport.links) this.#greet(server, name);
  }

  /** Resolves when another server has the sessions, if this was the last namespace. */
  detach(adapter: Adapter): Promise<void> | undefined {
    const { name } = adapter.nsp;
    const namespace = this.#byName.get(name);
    if (!namespace?.adapters.includes(adapter)) return undefined;
    namespace.adapters = namespace.adapters.filter((other) => other !== adapter);
    if (namespace.adapters.length > 0) return undefined;
    this.#byName.delete(name);
    this.transport.send({ nsp: name, type: MessageType.ADAPTER_CLOSE, data: undefined });
    if (this.#byName.size > 0) return undefined;
    const handedOver = this.recovery?.close();
    this.transport.close();
    return handedOver;
  }

  adaptersOf(name: string): readonly Adapter[] {
    return this.#byName.get(name)?.adapters ?? [];
  }

  /** Returns the servers that a request waits for. A closed namespace asks all. */
  serversOf(name: string): string[] {
    const servers = this.#byName.get(name)?.servers;
    return this.transport.links
      .filter(({ server, isCounted }) => isCounted && (servers?.has(server) ?? true))
      .map(({ server }) => server);
  }

  added(server: string): void {
    for (const name of this.#byName.keys()) this.#greet(server, name);
  }

  uncounted(server: string): void {
    this.requests.skip(server);
  }

  removed(server: string): void {
    for (const { servers } of this.#byName.values()) servers.delete(server);
  }

  missed(server: string): void {
    this.recovery?.log.miss(server);
    this.added(server); // Its greetings may be among the missed messages.
    const text = `this server missed messages from "${server}": have its clients reload`;
    this.report(new HearsayError('MESSAGES_MISSED', text));
  }

  readonly ignores = (name: string, room: string): boolean =>
    this.recovery === undefined && !local.mayHaveSockets(this.adaptersOf(name), [room]);

  handleMessage(server: string, message: ServerMessage): void {
    const { nsp, type, data } = message;
    switch (type) {
      case MessageType.BROADCAST:
        if (data.requestId === undefined) return this.#handleBroadcast(nsp, data);
        return this.#handleRequest(server, message);
      case MessageType.FETCH_SOCKETS:
      case MessageType.SERVER_SIDE_EMIT:
        return this.#handleRequest(server, message);
      case MessageType.SOCKETS_JOIN:
      case MessageType.SOCKETS_LEAVE:
      case MessageType.DISCONNECT_SOCKETS:
        return local.applyCommand(this.adaptersOf(nsp), message);
      case MessageType.INITIAL_HEARTBEAT:
      case MessageType.HEARTBEAT:
        if (data?.stamp) this.recovery?.log.meet(server, data.stamp);
        return this.#handleGreeting(server, nsp, type !== MessageType.HEARTBEAT);
      case MessageType.ADAPTER_CLOSE:
        this.#byName.get(nsp)?.servers.delete(server);
        if (data?.requestId) this.requests.handle(data.requestId, server, undefined);
        return;
      case 'take-session': {
        const found = this.recovery?.take(nsp, data.pid, data.offset);
        const answer = (fields: object): boolean =>
          this.#send(server, nsp, 'session', { requestId: data.requestId, ...fields });
        const isSent = answer({ found });
        if (!isSent) answer({});
        return;
      }
      case 'hand-over':
        if (this.recovery !== undefined) return this.recovery.adopt(data);
        throw new Error('set connectionStateRecovery on all socket.io servers');
      default:
        this.requests.handle(data.requestId, server, message);
    }
  }

  #greet(server: string, name: string): void {
    const { servers } = this.#byName.get(name)!;
    servers.set(server, 'assumed');
    const data = this.#greetingData();
    const greeting = { nsp: name, type: MessageType.INITIAL_HEARTBEAT, data } as const;
    this.transport.send(greeting, server);
  }

  #handleGreeting(server: string, name: string, wantsAnswer: boolean): void {
    const servers = this.#byName.get(name)?.servers.set(server, 'confirmed');
    if (!wantsAnswer) return;
    if (servers === undefined) this.#send(server, name, MessageType.ADAPTER_CLOSE, undefined);
    else this.#send(server, name, MessageType.HEARTBEAT, this.#greetingData());
  }

  #greetingData(): DataOf<MessageType.HEARTBEAT> {
    return this.recovery && { stamp: this.recovery.log.stamp };
  }

  #handleBroadcast(name: string, data: DataOf<MessageType.BROADCAST>): void {
    const adapters = this.adaptersOf(name);
    const { packet, opts } = this.recovery?.storeReceived(name, data) ?? data;
    if (!local.mayHaveSockets(adapters, opts.rooms)) return;
    local.broadcast(adapters, packet, local.toOptions(opts));
  }

  #handleRequest(server: string, { nsp, type, data }: RequestMessage): void {
    const adapters = this.adaptersOf(nsp);
    const { requestId } = data;
    const answer = (answerType: MessageType, fields: object): void =>
      void this.#send(server, nsp, answerType, { requestId, ...fields });
    if (adapters.length === 0) {
      if (requestId !== undefined) answer(MessageType.ADAPTER_CLOSE, {});
    } else if (type === MessageType.BROADCAST) {
      const opts = local.toOptions(data.opts);
      const ack = (packet: unknown): void => answer(MessageType.BROADCAST_ACK, { packet });
      const clientCount = local.broadcastWithAck(adapters, data.packet, opts, ack);
      answer(MessageType.BROADCAST_CLIENT_COUNT, { clientCount });
    } else if (type === MessageType.FETCH_SOCKETS) {
      void local.fetchSockets(adapters, local.toOptions(data.opts)).then((sockets) =>
        answer(MessageType.FETCH_SOCKETS_RESPONSE, {
          sockets: sockets.map(local.describeSocket),
        }),
      );
    } else {
      let calls = 0;
      const ack = (packet: unknown): void => {
        if (++calls === 1) answer(MessageType.SERVER_SIDE_EMIT_RESPONSE, { packet });
      };
      const args = requestId === undefined ? data.packet : [...data.packet, ack];
      adapters.at(-1)!.nsp['_onServerSideEmit'](args);
    }
  }

  #send(server: string, nsp: string, type: ServerMessage['type'], data: unknown): boolean {
    return this.transport.send({ nsp, type, data } as ServerMessage, server);
  }
}

type RequestMessage = MessageOf<
  MessageType.BROADCAST | MessageType.FETCH_SOCKETS | MessageType.SERVER_SIDE_EMIT
>;
