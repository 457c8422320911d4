/**
 * Queries received from other nodes. Each is accepted once, and its reply is repeated at growing
 * intervals until the node that started the query acknowledges it, or until the deadline.
 *
 * Finished queries are kept for a while, so that late copies are recognized.
 */
import { Alarm, coverageMark, type Peer } from '../../core/index.ts';
import { type QueryEnv, Timer } from './env.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import type { Channels } from '../channel/protocol.ts';
import { isLarge, LargeSends, refusalOf } from './large.ts';
import { NO_VALUE } from '../kit/payload.ts';
import type { Query, QueryAck, QueryAnswer, QueryId } from './messages.ts';
import type { Range } from '../kit/fan-out-tree.ts';

interface InboundQuery {
  readonly id: QueryId;
  readonly asker: string;
  readonly expiresMs: number;
  /** Random start of the replies, so that not all members answer at the same time. */
  readonly replyFromMs: number;
  /** First nodeIds of the ranges that this node has forwarded it to. */
  readonly forwardedTo: string[];
  reply: QueryAnswer | undefined;
  /** The answer was acknowledged, or the deadline is over. */
  isFinished: boolean;
  /** Identifies the current attempt in timers and send failures. */
  timerNumber: number;
  attempts: number;
}

export class ReceivedQueries {
  readonly #view: FeatureView;
  readonly #channels: Channels;
  /** Oldest first. */
  readonly #queries = new Map<QueryId, InboundQuery>();
  readonly #byTimer = new Map<number, InboundQuery>();
  /** Number of queries that are not finished. */
  openCount = 0;
  /** Number of queries refused because too many were open. */
  rejected = 0;
  readonly #expiry = new Alarm(Timer.QueryExpiry);
  readonly #large: LargeSends<InboundQuery>;

  constructor(view: FeatureView, channels: Channels) {
    this.#view = view;
    this.#channels = channels;
    this.#large = new LargeSends(channels);
  }

  get size(): number {
    return this.#queries.size;
  }

  addQuery(env: QueryEnv, query: Query): 'new' | 'again' | 'busy' {
    const { id, asker, remainingMs, spreadMs } = query;
    if (this.#queries.has(id)) return 'again';
    if (this.openCount >= OPEN_QUERIES_MAX) {
      coverageMark('queries-busy');
      this.rejected++;
      return 'busy';
    }
    const inbound: InboundQuery = {
      id,
      asker,
      expiresMs: env.now + remainingMs,
      replyFromMs: env.now + (spreadMs > 0 ? env.random.float() * spreadMs : 0),
      forwardedTo: [],
      reply: undefined,
      isFinished: false,
      timerNumber: 0,
      attempts: 0,
    };
    this.#queries.set(id, inbound);
    this.openCount++;
    if (this.#queries.size > REMEMBERED_QUERIES_MAX) this.#forgetOldest();
    if (query.acknowledge && asker !== this.#view.self.name) {
      inbound.reply = { type: 'query-answer', id, outcome: 'acknowledged', value: NO_VALUE };
      this.#setTimer(env, inbound, inbound.replyFromMs - env.now);
    }
    this.#expiry.set(env, EXPIRY_INTERVAL_MS);
    return 'new';
  }

  /** Returns false if this node has already forwarded the query to this range. */
  markForwarded(id: QueryId, { first }: Range): boolean {
    const inbound = this.#queries.get(id);
    if (inbound === undefined || inbound.forwardedTo.includes(first)) return false;
    if (inbound.forwardedTo.length >= FORWARDED_RANGES_MAX) return false;
    inbound.forwardedTo.push(first);
    return true;
  }

  /** Returns false if the query is unknown or finished, or if it already has an answer. */
  reply(env: QueryEnv, reply: QueryAnswer): boolean {
    const inbound = this.#queries.get(reply.id);
    if (inbound === undefined || inbound.isFinished || env.now >= inbound.expiresMs) return false;
    if (inbound.reply !== undefined && inbound.reply.outcome !== 'acknowledged') return false;
    inbound.reply = reply;
    inbound.attempts = 0;
    if (inbound.asker === this.#view.self.name) {
      this.#finish(inbound);
    } else if (env.now < inbound.replyFromMs) {
      this.#setTimer(env, inbound, inbound.replyFromMs - env.now);
    } else {
      this.#sendReply(env, inbound);
    }
    return true;
  }

  handleReplyAck(from: Peer, id: QueryId, of: QueryAck['of']): void {
    const inbound = this.#queries.get(id);
    if (inbound?.reply === undefined || inbound.attempts === 0) return;
    const sent = inbound.reply.outcome === 'acknowledged' ? 'acknowledgement' : 'answer';
    if (of !== sent || this.#peerOf(inbound.asker) !== from) return;
    if (of === 'answer') this.#finish(inbound);
    else this.#byTimer.delete(inbound.timerNumber);
  }

  /** Sends a reply, or repeats it. */
  handleReplyTimer(env: QueryEnv, timerNumber: number): void {
    const inbound = this.#byTimer.get(timerNumber);
    if (inbound !== undefined) this.#sendReply(env, inbound);
  }

  expireQueries(env: QueryEnv): void {
    for (const inbound of this.#queries.values()) {
      if (env.now >= inbound.expiresMs) this.#finish(inbound);
      if (env.now >= inbound.expiresMs + REMEMBERED_MS) this.#queries.delete(inbound.id);
    }
    this.#expiry.handleTimer(env.now);
    if (this.#queries.size > 0) this.#expiry.set(env, EXPIRY_INTERVAL_MS);
  }

  #sendReply(env: QueryEnv, inbound: InboundQuery): void {
    const { reply } = inbound;
    if (reply === undefined || env.now >= inbound.expiresMs) return this.#finish(inbound);
    const to = this.#peerOf(inbound.asker);
    const factor = 1 << Math.min(inbound.attempts, DOUBLINGS_MAX);
    this.#setTimer(env, inbound, this.#view.config.gossipIntervalMs * factor);
    inbound.attempts++;
    if (to === undefined) return; // It may be in the member list again at the next attempt.
    if (isLarge(reply.value)) return this.#sendLarge(env, inbound, to);
    const isOverdue = inbound.attempts >= ATTEMPTS_BEFORE_CHECK;
    if (isOverdue) this.#view.checkUdp(env, to);
    this.#channels.post(env, to, reply, isOverdue ? 'overdue' : 'rare', inbound.timerNumber);
  }

  #sendLarge(env: QueryEnv, inbound: InboundQuery, to: Peer): void {
    const result = this.#large.send(env, inbound, to, inbound.reply!);
    if (result === 'sent') return;
    inbound.attempts = 1; // The intervals grow only while copies stay without a receipt.
    if (result === 'wait') return;
    inbound.reply = refusalOf(inbound.id, inbound.asker);
    this.#sendReply(env, inbound);
  }

  #peerOf(name: string): Peer | undefined {
    return this.#view.roster.info(this.#view.roster.slot(name))?.peer;
  }

  #setTimer(env: QueryEnv, inbound: InboundQuery, delayMs: number): void {
    this.#byTimer.delete(inbound.timerNumber);
    inbound.timerNumber = this.#view.nextSeq();
    this.#byTimer.set(inbound.timerNumber, inbound);
    env.after(delayMs, Timer.QueryReply, inbound.timerNumber);
  }

  #finish(inbound: InboundQuery): void {
    if (inbound.isFinished) return;
    inbound.isFinished = true;
    inbound.reply = undefined;
    this.#large.forget(inbound);
    this.openCount--;
    this.#byTimer.delete(inbound.timerNumber);
  }

  /** Removes the oldest finished query. There is one, because the limit of open ones is lower. */
  #forgetOldest(): void {
    coverageMark('queries-forgotten-early');
    for (const inbound of this.#queries.values()) {
      if (!inbound.isFinished) continue;
      this.#queries.delete(inbound.id);
      return;
    }
  }
}

/** The queries of sixteen nodes, if each has as many open as it may. */
export const OPEN_QUERIES_MAX = 1024;
/** About 200 B each. */
export const REMEMBERED_QUERIES_MAX = 8192;
/** Longer than packets are delayed, or processes paused without being declared dead. */
const REMEMBERED_MS = 10_000;
const EXPIRY_INTERVAL_MS = 1000;
/** Limits the interval to about a minute with the default options. */
const DOUBLINGS_MAX = 8;
/** Loss rarely explains two attempts without a receipt. */
const ATTEMPTS_BEFORE_CHECK = 3;

/** One range, and a few of other members that did not acknowledge. */
const FORWARDED_RANGES_MAX = 8;
