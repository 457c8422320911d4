/**
 * Carries the messages of one socket.io server to each other one: once, and in one order.
 *
 * A frame has the field `seq`: the id of this transport, its own number, and the number of the
 * frame that must have arrived before it.
 */
import { randomBytes } from 'node:crypto';
import { MessageType } from 'socket.io-adapter';
import { beforeLeave } from '../../cluster/before-leave.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError, UsageError, type NodeId } from '../../core/index.ts';
import { findJsonLoss } from '../../features/kit/json-loss.ts';
import { PeerGroup } from '../peer-group.ts';
import { BatchWriter } from './batches.ts';
import { encodeBinaryJson, toBinaryJson, type BinaryJson } from './binary-json.ts';
import { MessageChunks } from './chunks.ts';
import { Inbox, type InboxListener } from './inbox.ts';
import { Link, type Frame, type LinkHost } from './link.ts';
import { isCall, type ServerMessage } from './server-message.ts';
import { withExactValues } from './exact-values.ts';

/** A server has the name of its member. */
export interface TransportListener extends InboxListener {
  /** The server is new, or has returned. */
  added(server: string): void;
  /** Requests must stop waiting for the server. It may return. */
  uncounted(server: string): void;
  removed(server: string): void;
}

export class ServerTransport {
  readonly #id = randomBytes(6).toString('base64url');
  readonly #cluster: Cluster;
  readonly #group: PeerGroup;
  readonly #listener: TransportListener;
  readonly #chunks = new MessageChunks();
  readonly #inbox: Inbox;
  readonly #links = new Map<string, Link>();
  readonly #nodeIds = new WeakMap<Link, NodeId | undefined>();
  readonly #batches = new BatchWriter((batch, count) =>
    this.#sendFrame(toBinaryJson({ batch }), undefined, { count, isCall: false }),
  );
  #lastNumber = 0;
  /** Number of the last frame for all servers. */
  #lastForAll = 0;
  #isOpen = false;

  constructor(cluster: Cluster, name: string, listener: TransportListener) {
    this.#cluster = cluster;
    this.#listener = listener;
    this.#inbox = new Inbox(listener);
    this.#group = new PeerGroup(cluster, 'socket.io', name, {
      added: (server) => this.#add(server),
      removed: (server, mayReturn) =>
        mayReturn ? this.#links.get(server)?.suspend() : this.#remove(server),
      received: (server, payload) => this.#inbox.receive(server, payload),
    });
  }

  /** @throws UsageError HANDLER_TAKEN or NOT_PERMITTED */
  open(): void {
    this.#group.open();
    this.#isOpen = true;
    beforeLeave(this.#cluster).add(this.#flush);
  }

  /** Stops receiving. Broadcasts still leave, because `disconnect` listeners may be running. */
  close(): void {
    this.#flush();
    this.#isOpen = false;
    beforeLeave(this.#cluster).delete(this.#flush);
    this.#group.close();
    for (const server of this.#links.keys()) this.#remove(server);
    this.#inbox.forget(() => true);
  }

  /** All servers that get messages, including those that are declared dead and may return. */
  get links(): Pick<Link, 'server' | 'isCounted'>[] {
    return [...this.#links.values()];
  }

  /**
   * Sends to one server or to all. Does not wait for them, so a slow server delays no other.
   * Returns false if there is no server, or if the message is refused.
   */
  send(message: ServerMessage, server?: string): boolean {
    if (server !== undefined && !this.#links.has(server)) return false;
    if (this.#links.size === 0 && this.#isOpen) {
      this.#lastForAll = ++this.#lastNumber; // A server that returns late must see the gap.
      return false;
    }
    if (message.type === MessageType.BROADCAST) this.#cluster['noteWrite']();
    try {
      checkServerEvent(message);
      const value = toBinaryJson(withExactValues(message));
      const frame = { count: 1, isCall: isCall(message) };
      const fitsBatch = server === undefined && !frame.isCall && value.binaries.length === 0;
      if (fitsBatch && this.#isOpen && this.#batches.add(message, value.json)) return true;
      this.#batches.flush();
      this.#sendFrame(value, server, frame);
      return true;
    } catch (error) {
      this.#listener.report(asHearsayError(error));
      return false;
    }
  }

  /** Sends a message without a number, also after `close`. Rejects unless it was handled. */
  async deliver(message: ServerMessage, server: string, timeoutMs: number): Promise<void> {
    const chunks = this.#chunks.split(encodeBinaryJson(toBinaryJson(message)));
    await Promise.all(chunks.map((chunk) => this.#group.send(server, chunk, timeoutMs)));
  }

  /** @throws HearsayError MESSAGE_TOO_LARGE */
  #sendFrame(
    { json, binaries }: BinaryJson,
    server: string | undefined,
    { count, isCall: wantsReply }: Pick<Frame, 'count' | 'isCall'>,
  ): void {
    const links = server === undefined ? [...this.#links.values()] : [this.#links.get(server)!];
    const number = this.#lastNumber + 1;
    const after = server === undefined ? this.#lastForAll : links[0]!.last;
    const numbered = `{"seq":["${this.#id}",${number},${after}],${json.slice(1)}`;
    const bytes = encodeBinaryJson({ json: numbered, binaries });
    const chunks = this.#chunks.split(bytes);
    const size = bytes.length + FRAME_OVERHEAD_BYTES;
    const frame = { number, chunks, bytes: size, count, isCall: wantsReply };
    this.#lastNumber = number;
    if (server === undefined) this.#lastForAll = number;
    if (links.length === 0) {
      this.#notify(this.#group.announced(), frame);
      return;
    }
    if (frame.isCall) {
      for (const link of links) link.add(frame, link.isFlowing && link.transmit(frame));
      return;
    }
    const flowing = links.filter((link) => link.isFlowing).map((link) => link.server);
    const full = this.#notify(flowing, frame);
    for (const link of links) link.add(frame, link.isFlowing && !full.includes(link.server));
  }

  /** Returns the servers whose queue is full. */
  #notify(servers: readonly string[], { chunks }: Frame): string[] {
    try {
      const full: string[] = [];
      for (const chunk of chunks) full.push(...this.#group.notify(servers, chunk));
      return full;
    } catch (error) {
      if (!(error instanceof HearsayError)) throw error;
      if (error.code !== 'NOT_RUNNING') this.#host.report(error);
      return [];
    }
  }

  readonly #host: LinkHost = {
    call: (server, chunk) => this.#group.send(server, chunk),
    notify: (server, frame) => this.#notify([server], frame).length === 0,
    checkChunk: (start) => {
      const check = { check: [this.#id, start] };
      return this.#chunks.split(encodeBinaryJson(toBinaryJson(check)))[0]!;
    },
    uncounted: (server) => this.#listener.uncounted(server),
    expired: (server) => this.#remove(server),
    // Later, because a listener could send before all links have the current frame.
    report: (failure) => void Promise.resolve().then(() => this.#listener.report(failure)),
  };

  readonly #flush = (): void => {
    this.#batches.flush();
    for (const link of this.#links.values()) link.flush();
  };

  #add(server: string): void {
    const { members } = this.#cluster;
    const nodeId = members.get(server)?.nodeId;
    this.#batches.flush(); // The new server gets only later messages.
    let link = this.#links.get(server);
    if (link === undefined || this.#nodeIds.get(link) !== nodeId) {
      this.#remove(server);
      link = new Link(server, this.#lastForAll, this.#host);
      this.#links.set(server, link);
      this.#nodeIds.set(link, nodeId);
    }
    link.open();
    this.#inbox.forget((name) => (members.get(name)?.status ?? 'left') === 'left');
    this.#listener.added(server);
  }

  #remove(server: string): void {
    const link = this.#links.get(server);
    if (link === undefined) return;
    this.#links.delete(server);
    this.#inbox.dropIncomplete(server);
    this.#listener.removed(server);
    link.close();
  }
}

/**
 * Packets for clients aren't checked, because socket.io's parser decides what becomes of them.
 *
 * @throws Error that names the first part of a `serverSideEmit` or its reply that would be lost
 */
function checkServerEvent({ type, data }: ServerMessage): void {
  if (type !== MessageType.SERVER_SIDE_EMIT && type !== MessageType.SERVER_SIDE_EMIT_RESPONSE)
    return;
  const loss = findJsonLoss({ arguments: data.packet }, isSocketIoValue);
  if (loss !== undefined) throw new Error(`serverSideEmit: ${loss}`);
}

/** Bytes survive. As everywhere in socket.io, an omitted argument and NaN become null. */
function isSocketIoValue(part: unknown): boolean {
  const isBinary = ArrayBuffer.isView(part) || part instanceof ArrayBuffer;
  return isBinary || part === undefined || typeof part === 'number';
}

export function asHearsayError(error: unknown): HearsayError {
  if (error instanceof HearsayError) return error;
  const why = error instanceof Error ? error.message : String(error);
  const text = `${why}: send only JSON and binary values`;
  return new UsageError('VALUE_UNUSABLE', text, { cause: error });
}

/** Memory of a kept frame besides its bytes. */
const FRAME_OVERHEAD_BYTES = 256;
