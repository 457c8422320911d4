import { ANYONE, type Book, type Peer, ByteReader } from '../../../core/index.ts';
import type { MemberRecord, SerfMessage, SerfQuery, SerfUpdate, UserEvent } from '../messages.ts';
import { Struct, textOf, unpack, type Unpacked } from './msgpack.ts';
import { ACK_FLAG, SerfType, type Originals, type OwnMember } from './serf-messages.ts';
import { addressText, MessageType, wireMember } from './stream-decoder.ts';
import type { MemberlistMessage, WireMember } from './stream-decoder.ts';

/** The query is only for its receiver. */
const NO_BROADCAST_FLAG = 2;
/** Added to the types of Serf, to tell them from those of memberlist. */
const USER = 256;

/** Message of a packet. `source` is set if the answer goes to another address. */
export interface DecodedMessage {
  readonly message: SerfMessage;
  readonly source?: Peer;
}

/** Translates messages of real members into those of the protocol. */
export class SerfDecoder {
  readonly #book: Book;
  readonly #own: OwnMember;
  readonly #originals: Originals;
  /** Received queries with filters that exclude this node. */
  readonly #forOthers = new WeakSet<SerfQuery>();

  constructor(book: Book, own: OwnMember, originals: Originals) {
    this.#book = book;
    this.#own = own;
    this.#originals = originals;
  }

  /** True if this node may answer the query. */
  isForThis(query: SerfQuery): boolean {
    return !this.#forOthers.has(query);
  }

  /**
   * Decodes the messages of a packet. All updates become one message, which comes first. Returns
   * undefined if one is invalid.
   */
  decode(parts: readonly Uint8Array[]): readonly DecodedMessage[] | undefined {
    const updates: SerfUpdate[] = [];
    const messages: DecodedMessage[] = [];
    for (const part of parts) {
      const from = new ByteReader(part, 1);
      const type = part[0] === MessageType.User ? from.u8() + USER : part[0]!;
      const fields = Struct.read(from);
      if (!from.ok) return undefined;
      const update = this.#update(type, fields);
      if (update !== undefined) {
        this.#originals.set(update, part.slice());
        updates.push(update);
        continue;
      }
      const message = this.#message(type, fields);
      const source = this.#peer(fields, 'Source');
      if (message !== undefined)
        messages.push(source === undefined ? { message } : { message, source });
    }
    return updates.length === 0
      ? messages
      : [{ message: { type: 'gossip', updates } }, ...messages];
  }

  /** Decodes a message of a stream. Returns undefined if it is none for this protocol. */
  decodeStream(stream: MemberlistMessage, isReply: boolean): SerfMessage | undefined {
    const { header, members, type, userState } = stream;
    if (type === MessageType.Ping && !isReply)
      return { type: 'stream-ping', seq: header.number('SeqNo'), name: this.#target(header) };
    if (type === MessageType.Ack && isReply)
      return { type: 'stream-ack', seq: header.number('SeqNo') };
    if (type !== MessageType.PushPull) return undefined;
    const isSerf = userState[0] === SerfType.PushPull;
    const serf = isSerf ? Struct.read(new ByteReader(userState, 1)) : new Struct(null);
    const join = header.flag('Join') ? 'join' : 'sync';
    return {
      type: 'push-pull',
      step: isReply ? 'reply' : join,
      clocks: {
        status: serf.number('LTime'),
        event: serf.number('EventLTime'),
        query: serf.number('QueryLTime'),
      },
      members: members.flatMap((member) => {
        const record = this.#record(member);
        return record === undefined ? [] : { ...record, state: member.state };
      }),
      events: serf.list('Events').flatMap((group) => this.#recentEvents(new Struct(group))),
    };
  }

  #update(type: number, fields: Struct): SerfUpdate | undefined {
    const incarnation = fields.number('Incarnation');
    const name = fields.text('Node');
    const time = fields.number('LTime');
    switch (type) {
      case MessageType.Alive: {
        const record = this.#record(wireMember(fields, name));
        return record && { type: 'alive', ...record };
      }
      case MessageType.Suspect:
      case MessageType.Dead: {
        const kind = type === MessageType.Dead ? 'dead' : 'suspect';
        return { type: kind, name, incarnation, from: fields.text('From') };
      }
      case USER + SerfType.Join:
        return { type: 'joining', time, name };
      case USER + SerfType.Leave:
        return { type: 'leaving', time, name };
      case USER + SerfType.Event:
        return eventOf(fields, time);
      case USER + SerfType.Query:
        return this.#query(fields);
      default:
        return undefined;
    }
  }

  #message(type: number, fields: Struct): SerfMessage | undefined {
    const seq = fields.number('SeqNo');
    switch (type) {
      case MessageType.Ping:
        return { type: 'ping', seq, name: this.#target(fields), updates: [] };
      case MessageType.IndirectPing: {
        const address = addressText(fields.bytes('Target'), fields.number('Port'));
        if (address === '') return undefined;
        const target = this.#book.peer(address, ANYONE);
        return { type: 'ping-request', seq, target, name: fields.text('Node') };
      }
      case MessageType.Ack:
        return { type: 'ack', seq, updates: [] };
      case MessageType.Nack:
        return { type: 'nack', seq };
      case USER + SerfType.Answer:
        return {
          type: 'answer',
          time: fields.number('LTime'),
          id: fields.number('ID'),
          name: fields.text('From'),
          payload: binaryText(fields.bytes('Payload')),
          isAck: (fields.number('Flags') & ACK_FLAG) !== 0,
        };
      default:
        return undefined;
    }
  }

  /** Old versions do not name the member that a ping is for. */
  #target(ping: Struct): string {
    return ping.text('Node') || this.#own.name;
  }

  #query(fields: Struct): SerfQuery | undefined {
    const origin = this.#peer(fields);
    const flags = fields.number('Flags');
    if (origin === undefined || (flags & NO_BROADCAST_FLAG) !== 0) return undefined;
    const isForThis = matchesFilters(fields.list('Filters'), this.#own);
    const query: SerfQuery = {
      type: 'query',
      time: fields.number('LTime'),
      id: fields.number('ID'),
      name: fields.text('Name'),
      payload: binaryText(fields.bytes('Payload')),
      origin,
      wantsAck: isForThis && (flags & ACK_FLAG) !== 0,
    };
    if (!isForThis) this.#forOthers.add(query);
    return query;
  }

  #peer(fields: Struct, prefix = ''): Peer | undefined {
    const address = addressText(fields.bytes(`${prefix}Addr`), fields.number(`${prefix}Port`));
    return address === '' ? undefined : this.#book.peer(address, ANYONE);
  }

  #record({ address, meta, name, incarnation, versions }: WireMember): MemberRecord | undefined {
    // A name that is not UTF-8 would come out as another one.
    if (address === '' || name === '' || name.includes('\uFFFD')) return undefined;
    const peer = this.#book.peer(address, ANYONE);
    const own = Uint8Array.of(versions.length, ...versions, ...meta);
    return { name, peer, start: 0, incarnation, meta: own };
  }

  #recentEvents(group: Struct): UserEvent[] {
    const time = group.number('LTime');
    return group.list('Events').map((event) => eventOf(new Struct(event), time));
  }
}

function eventOf(fields: Struct, time: number): UserEvent {
  const payload = binaryText(fields.bytes('Payload'));
  return { type: 'event', time, name: fields.text('Name'), payload };
}

/** One character for each byte, so that any payload passes unchanged. */
function binaryText(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

// Filters of Serf's queries: by name, or by a regular expression for a tag.

const NAMES = 0;

function matchesFilters(
  filters: readonly Unpacked[],
  member: { readonly name: string; readonly tags: Readonly<Record<string, string>> },
): boolean {
  return filters.every((filter) => {
    if (!(filter instanceof Uint8Array)) return false;
    const content = unpack(new ByteReader(filter, 1));
    if (filter[0] === NAMES) {
      const names = Array.isArray(content) ? content : [];
      return names.some((name) => name instanceof Uint8Array && textOf(name) === member.name);
    }
    const tag = new Struct(content);
    const value = member.tags[tag.text('Tag')] ?? '';
    return patternOf(tag.text('Expr'))?.test(value) === true;
  });
}

/**
 * Returns undefined for a pattern that could take long. Unlike those of Go, regular expressions of
 * JavaScript can take exponential time, and any member can send them.
 */
function patternOf(expression: string): RegExp | undefined {
  const repeats = expression.match(/[*+?{]/g)?.length ?? 0;
  if (repeats > REPEATS_MAX || /[()]|\\\d/.test(expression)) return undefined;
  try {
    return new RegExp(expression, 'u');
  } catch {
    return undefined;
  }
}

const REPEATS_MAX = 2;
