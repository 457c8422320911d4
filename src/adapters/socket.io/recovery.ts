/**
 * Connection state recovery: a client that returns gets its session and each missed packet once.
 *
 * A session stays at the server that has lost the client, until a server takes it. The first one
 * adds what it has delivered after the offset of the client. The second one adds the packets that
 * the first one did not have yet. A closing server hands its sessions over to another one,
 * with all that it has delivered to their rooms, also if it has only adopted them.
 */
import { randomInt } from 'node:crypto';
import type { BroadcastOptions, MessageType, Room, Session } from 'socket.io-adapter';
import type { HearsayError } from '../../core/index.ts';
import { isClosed } from '../peer-group.ts';
import { decodeArguments, encodeArguments } from './exact-values.ts';
import { EVENT, fromOptions, type Packet } from './local-sockets.ts';
import { indexOf, latestStamps, PacketLog, packetOf, packetsAfter, selects } from './packet-log.ts';
import type { Stamp, StoredPacket } from './packet-log.ts';
import { REQUEST_TIMEOUT_MS, type Requests } from './requests.ts';
import type { DataOf } from './server-message.ts';
import { asHearsayError, type ServerTransport } from './server-transport.ts';
import { SessionStore } from './session-store.ts';

export interface RecoveryHost {
  readonly transport: ServerTransport;
  readonly requests: Requests;
  readonly report: (error: HearsayError) => void;
}

export interface Restored {
  readonly session: Session;
  /** Returns the packets for the session that have been broadcast since. */
  readonly laterPackets: () => unknown[][];
}

type Found = NonNullable<DataOf<'session'>['found']>;
type Broadcast = DataOf<MessageType.BROADCAST>;

export class Recovery {
  readonly log = new PacketLog(() => this.#host.transport.links.map(({ server }) => server));
  readonly #host: RecoveryHost;
  readonly #sessions: SessionStore;
  readonly #timer: NodeJS.Timeout;

  /** @param durationMs time for which a client can return */
  constructor(durationMs: number, host: RecoveryHost) {
    this.#host = host;
    this.#sessions = new SessionStore(durationMs, this.log);
    const removeExpired = (): void => {
      this.log.removeOlderThan(durationMs + UNNOTICED_MS);
      this.#sessions.removeExpired(durationMs + UNNOTICED_MS);
    };
    this.#timer = setInterval(removeExpired, CLEAN_UP_MS).unref();
  }

  /**
   * Returns the packet for local clients, with its offset, and the stamp for other servers.
   *
   * @throws TypeError for a BigInt or a cycle
   */
  storeOwn(
    nsp: string,
    packet: Packet,
    opts: BroadcastOptions,
  ): { readonly packet: Packet; readonly stamp: Stamp } | undefined {
    if (!isRecoverable(packet, opts.flags)) return undefined;
    const stamp: Stamp = [this.log.id, this.log.countOf(this.log.id) + 1];
    const kept = opts.flags?.local ? 'local' : stamp;
    return { packet: this.#store(nsp, packet, fromOptions(opts), kept), stamp };
  }

  /** Returns the broadcast for local clients: with its offset, and without those that have it. */
  storeReceived(nsp: string, { packet, opts, stamp }: Broadcast): Broadcast | undefined {
    if (!isRecoverable(packet, opts.flags)) return undefined;
    const except = [...opts.except, ...(stamp ? this.#sessions.socketsWith(stamp) : [])];
    const selection = { ...opts, except };
    return { packet: this.#store(nsp, packet, selection, stamp), opts: selection };
  }

  persist(nsp: string, session: Omit<Session, 'missedPackets'>): void {
    this.#sessions.add(nsp, session);
  }

  /** Removes a session, and returns it with the packets that this server knows it to lack. */
  take(nsp: string, pid: string, offset: string): Found | undefined {
    const stored = this.#sessions.take(nsp, pid);
    if (stored === undefined) return undefined;
    const { log, replay, sid, rooms, data } = stored;
    const offsets = replay ? [replay.offset, ...replay.packets.map((each) => each.offset)] : [];
    const seen = offsets.indexOf(offset);
    const later = packetsAfter(log, seen < 0 ? indexOf(log, offset) : replay!.index, stored);
    if (later === undefined) return undefined;
    const { progress } = log;
    const found = {
      session: { sid, pid, rooms, data },
      packets: seen < 0 ? later : [...replay!.packets.slice(seen), ...later],
      progress: { ...progress, stamps: latestStamps(progress.stamps, replay?.stamps ?? []) },
    };
    return log === this.log ? found : this.#complete(nsp, found);
  }

  /** Resolves to undefined unless the session and all of its missed packets are known. */
  async restore(nsp: string, pid: string, offset: string): Promise<Restored | undefined> {
    if (pid.length + offset.length > IDS_LENGTH_MAX) return undefined;
    const found = this.#sessions.has(pid)
      ? this.take(nsp, pid, offset)
      : this.#complete(nsp, await this.#ask(nsp, pid, offset));
    if (found === undefined) return undefined;
    const { session, packets, progress } = found;
    const index = this.log.lastIndex;
    const missedPackets = packets.map(toArguments);
    this.#sessions.addReplay(session.sid, { offset, packets, index, stamps: progress.stamps });
    const receiver = { nsp, rooms: session.rooms };
    return {
      session: { data: undefined, ...session, missedPackets },
      laterPackets: () => packetsAfter(this.log, index, receiver)?.map(toArguments) ?? [],
    };
  }

  /** @throws Error if too much was handed over */
  adopt(handedOver: DataOf<'hand-over'>): void {
    this.#sessions.adopt(handedOver);
  }

  /** Resolves when another server has the sessions, or when none has taken them. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    const servers = this.#servers();
    if (servers.length === 0) return;
    // Servers that stop together do not all choose the same one.
    servers.push(...servers.splice(0, randomInt(servers.length)));
    const parts = this.#sessions.takeAll((error) => this.#host.report(asHearsayError(error)));
    await Promise.all(parts.map((part) => this.#handOver(part, servers.slice(0, ATTEMPTS_MAX))));
  }

  async #handOver(data: DataOf<'hand-over'>, servers: readonly string[]): Promise<void> {
    const message = { nsp: '', type: 'hand-over', data } as const;
    let failure: HearsayError | undefined;
    for (const server of servers) {
      try {
        return await this.#host.transport.deliver(message, server, REQUEST_TIMEOUT_MS);
      } catch (error) {
        const cause = asHearsayError(error);
        if (!isClosed(cause)) failure = cause;
      }
    }
    if (failure !== undefined) this.#host.report(failure);
  }

  #ask(nsp: string, pid: string, offset: string): Promise<Found | undefined> {
    const { transport, requests } = this.#host;
    const servers = this.#servers();
    return new Promise((resolve) => {
      const requestId = requests.start({
        servers,
        timeoutMs: REQUEST_TIMEOUT_MS,
        handle: (_, response) => {
          if (response?.type === 'session' && response.data.found) resolve(response.data.found);
          return true;
        },
        end: () => resolve(undefined),
      });
      const message = { nsp, type: 'take-session', data: { requestId, pid, offset } } as const;
      for (const server of servers) transport.send(message, server);
    });
  }

  /** Adds the packets that the previous holder of a session did not have. */
  #complete(nsp: string, found: Found | undefined): Found | undefined {
    if (found === undefined) return undefined;
    const { session, packets, progress } = found;
    const added = this.log.beyond(progress)?.filter(selects({ nsp, rooms: session.rooms }));
    if (added === undefined || added.some(({ stamp }) => stamp === undefined)) return undefined;
    return {
      session,
      packets: [...packets, ...added.map((entry) => packetOf(this.log, entry))],
      progress: this.log.progressAfter(progress),
    };
  }

  #store(
    nsp: string,
    packet: Packet,
    { rooms, except }: { readonly rooms: Room[]; readonly except: Room[] },
    stamp: Stamp | 'local' | undefined,
  ): Packet {
    const bytes = encodeArguments(packet.data);
    const offset = this.log.add({ nsp, rooms, except, bytes, stamp });
    return { ...packet, data: [...packet.data, offset] };
  }

  #servers(): string[] {
    const links = this.#host.transport.links.filter((link) => link.isCounted);
    return links.map(({ server }) => server);
  }
}

/** As in socket.io's own adapters: an acknowledgement cannot outlast its connection. */
function isRecoverable({ type, id }: Packet, flags: BroadcastOptions['flags']): boolean {
  return type === EVENT && id === undefined && flags?.volatile === undefined;
}

function toArguments({ offset, bytes }: StoredPacket): unknown[] {
  return [...decodeArguments(Buffer.from(bytes)), offset];
}

/** By default, a server notices a lost client after up to 45 s. */
const UNNOTICED_MS = 60_000;
const CLEAN_UP_MS = 10_000;
/** Characters of the session id and the offset together. Clients choose them. */
const IDS_LENGTH_MAX = 200;
/** Servers that are offered the sessions. Each can delay `io.close()` by a timeout. */
const ATTEMPTS_MAX = 3;
