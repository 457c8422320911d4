/** The sessions of disconnected clients, and what restored clients were sent at their return. */
import type { Session } from 'socket.io-adapter';
import { BoundedMap } from '../../core/limits/bounded-map.ts';
import { toBinaryJson } from './binary-json.ts';
import { selects, sizeOf } from './packet-log.ts';
import type { Entries, Entry, OwnEntry, PacketLog, Stamp, StoredPacket } from './packet-log.ts';
import type { DataOf } from './server-message.ts';

/** A restored client has an offset of another log until it gets a new packet. */
export interface Replay {
  /** The offset with which the client has returned. */
  readonly offset: string;
  readonly packets: StoredPacket[];
  /** The place in the log that follows the packets. */
  readonly index: number;
  /** The client has all packets up to these, though this server may not have them yet. */
  readonly stamps: Stamp[];
}

export interface StoredSession extends Omit<Session, 'missedPackets'> {
  readonly nsp: string;
  readonly atMs: number;
  /** The log of the server that has lost the client. */
  readonly log: Entries;
  readonly replay?: Replay | undefined;
}

type HandedOver = DataOf<'hand-over'>;

export class SessionStore {
  readonly #durationMs: number;
  readonly #log: PacketLog;
  /** By private id. */
  readonly #sessions = new BoundedMap<string, StoredSession>(SESSIONS_MAX);
  /** By socket id, oldest first. */
  readonly #replays = new Map<string, { readonly replay: Replay; readonly atMs: number }>();
  /** By origin and socket id: the count of a packet that a socket has, but the log has not. */
  readonly #ahead = new Map<string, Map<string, { count: number; atMs: number }>>();
  #replayBytes = 0;

  constructor(durationMs: number, log: PacketLog) {
    this.#durationMs = durationMs;
    this.#log = log;
  }

  has(pid: string): boolean {
    return this.#sessions.has(pid);
  }

  add(nsp: string, session: Omit<Session, 'missedPackets'>): void {
    const replay = this.#takeReplay(session.sid);
    this.#sessions.set(session.pid, { ...session, nsp, atMs: Date.now(), log: this.#log, replay });
  }

  take(nsp: string, pid: string): StoredSession | undefined {
    const session = this.#sessions.get(pid);
    if (session?.nsp !== nsp) return undefined;
    this.#sessions.delete(pid);
    return this.#isExpired(session) ? undefined : session;
  }

  addReplay(sid: string, replay: Replay): void {
    const atMs = Date.now();
    this.#takeReplay(sid);
    this.#replays.set(sid, { replay, atMs });
    this.#replayBytes += sizeOfReplay(replay);
    for (const oldest of this.#replays.keys()) {
      if (this.#replayBytes <= REPLAY_BYTES_MAX) break;
      this.#takeReplay(oldest);
    }
    for (const [origin, count] of replay.stamps) {
      if (count <= this.#log.countOf(origin)) continue;
      this.#ahead.set(origin, (this.#ahead.get(origin) ?? new Map()).set(sid, { count, atMs }));
    }
  }

  /** Returns the ids of the sockets that got this packet from their previous server. */
  socketsWith([origin, count]: Stamp): string[] {
    const sockets = this.#ahead.get(origin);
    if (sockets === undefined) return [];
    for (const [sid, ahead] of sockets) if (ahead.count < count) sockets.delete(sid);
    return [...sockets.keys()];
  }

  /** @param keepMs lifetime of a packet */
  removeExpired(keepMs: number): void {
    const isOld = ({ atMs }: { readonly atMs: number }): boolean => Date.now() - atMs > keepMs;
    for (const [pid, each] of this.#sessions) if (this.#isExpired(each)) this.#sessions.delete(pid);
    for (const [sid, replay] of this.#replays) if (isOld(replay)) this.#takeReplay(sid);
    for (const [origin, sockets] of this.#ahead) {
      for (const [sid, ahead] of sockets) if (isOld(ahead)) sockets.delete(sid);
      if (sockets.size === 0) this.#ahead.delete(origin);
    }
  }

  /** Removes all sessions, and returns them with their logs. Unusable `data` goes to `onError`. */
  takeAll(onError: (error: unknown) => void): HandedOver[] {
    const byLog = new Map<Entries, HandedOver['sessions']>();
    for (const { log, atMs, ...session } of this.#sessions.values()) {
      try {
        toBinaryJson([session.data]);
        if (!byLog.has(log)) byLog.set(log, []);
        byLog.get(log)!.push({ ...session, ageMs: Date.now() - atMs });
      } catch (error) {
        onError(error);
      }
    }
    this.#sessions.clear();
    return [...byLog].flatMap(([log, sessions]) =>
      log === this.#log ? excerptOf(log, sessions) : (this.#continued(log, sessions) ?? []),
    );
  }

  /** @throws Error if too much was handed over */
  adopt({ progress, sessions, ...excerpt }: HandedOver): void {
    const logs = new Set([...this.#sessions.values()].map(({ log }) => log));
    if (logs.size > ADOPTED_LOGS_MAX) throw new Error('it holds sessions for too many servers');
    const now = Date.now();
    const log = {
      ...excerpt,
      get progress() {
        return { ...progress, ageMs: progress.ageMs + Date.now() - now };
      },
    };
    for (const { ageMs, data, ...session } of sessions) {
      this.#sessions.set(session.pid, { ...session, data, atMs: now - Math.max(0, ageMs), log });
    }
  }

  /**
   * Appends to an adopted log what this server has delivered since, because the next one may be
   * too young to have it. Leaves out the sessions for which that is not known.
   */
  #continued(log: Entries, sessions: HandedOver['sessions']): HandedOver | undefined {
    const added = this.#log.beyond(log.progress);
    if (added === undefined) return undefined;
    const unstamped = added.filter(({ stamp }) => stamp === undefined);
    const complete = sessions.filter((session) => !unstamped.some(selects(session)));
    if (complete.length === 0) return undefined;
    const socketsWith = socketsAhead(log, complete);
    let { lastIndex } = log;
    const appended = added.map((entry): Entry => {
      return { ...entry, index: ++lastIndex, except: [...entry.except, ...socketsWith(entry)] };
    });
    const entries = [...log.entries, ...appended];
    const progress = this.#log.progressAfter(log.progress);
    return excerptOf({ id: log.id, dropped: log.dropped, lastIndex, entries, progress }, complete);
  }

  #takeReplay(sid: string): Replay | undefined {
    const replay = this.#replays.get(sid)?.replay;
    if (replay !== undefined) this.#replayBytes -= sizeOfReplay(replay);
    this.#replays.delete(sid);
    return replay;
  }

  #isExpired({ atMs }: StoredSession): boolean {
    return Date.now() - atMs > this.#durationMs;
  }
}

/** Returns a function that finds the sockets whose replay had a packet that their log lacks. */
function socketsAhead(
  log: Entries,
  sessions: HandedOver['sessions'],
): (entry: OwnEntry) => string[] {
  const counts = new Map(log.progress.stamps);
  const ahead = sessions.flatMap(({ sid, replay }) =>
    (replay?.stamps ?? [])
      .filter(([origin, count]) => count > (counts.get(origin) ?? 0))
      .map(([origin, count]) => ({ sid, origin, count })),
  );
  return ({ stamp }) =>
    ahead
      .filter(
        ({ origin, count }) => Array.isArray(stamp) && stamp[0] === origin && stamp[1] <= count,
      )
      .map(({ sid }) => sid);
}

/** Returns the sessions with the newest entries that they may need, as many as fit a message. */
function excerptOf(log: Entries, sessions: HandedOver['sessions']): HandedOver {
  const namespaces = new Set(sessions.map(({ nsp }) => nsp));
  const wanted = new Set(sessions.flatMap(({ rooms }) => rooms));
  const entries: Entry[] = [];
  let { dropped } = log;
  let total = 0;
  for (const entry of [...log.entries].toReversed()) {
    const { index, nsp, rooms, except, bytes } = entry;
    if (!namespaces.has(nsp) || (rooms.length > 0 && !rooms.some((r) => wanted.has(r)))) continue;
    total += sizeOf(entry);
    if (total > EXCERPT_BYTES_MAX) {
      dropped = index;
      break;
    }
    entries.push({ index, nsp, rooms, except, bytes });
  }
  const { id, lastIndex, progress } = log;
  return { id, dropped, lastIndex, entries: entries.toReversed(), progress, sessions };
}

function sizeOfReplay({ packets, stamps }: Replay): number {
  const items = 1 + packets.length + stamps.length;
  return packets.reduce((sum, { bytes }) => sum + bytes.length, items * ITEM_BYTES);
}

/** More clients than one process usually has. */
const SESSIONS_MAX = 100_000;
/** Leaves half of a message for the sessions. */
const EXCERPT_BYTES_MAX = 8_000_000;
/** Each has up to 16 MB, and goes with its last session. */
const ADOPTED_LOGS_MAX = 16;
/** Half of the log. A replay matters only if its client is lost again before a new packet. */
const REPLAY_BYTES_MAX = 32 * 2 ** 20;
/** Memory of a packet besides its bytes, or of a stamp. */
const ITEM_BYTES = 100;
