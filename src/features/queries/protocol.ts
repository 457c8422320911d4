/**
 * Queries: a request to many members, answered until a deadline.
 *
 * `SentQueries` starts the queries of this node and collects the answers. `ReceivedQueries` answers
 * the queries of other nodes. `QueryForwarder` delivers copies along a tree of members.
 *
 * Small messages go by packet. One that stays without a receipt also takes the channel, which finds
 * a relay around a broken link. Large ones take only the channel.
 */
import { isLive, UsageError, type Peer, type ResourceUsage } from '../../core/index.ts';
import { type QueryEnv, Timer } from './env.ts';
import type { Member } from '../../membership/contract/events.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import type { Channels } from '../channel/protocol.ts';
import { NO_VALUE, OWN_PREFIX } from '../kit/payload.ts';
import { isLarge } from './large.ts';
import { LARGE_BYTES_MAX, QUERY_BYTES_MAX } from './messages.ts';
import type {
  Query,
  QueryAnswer,
  QueryId,
  QueryMessage,
  QueryOutcome,
  Refusal,
} from './messages.ts';
import type { Feature } from '../kit/feature.ts';
import { QueryForwarder, QUERY_COPIES_MAX } from './query-forwarder.ts';
import type { QueryStatus } from './query-progress.ts';
import { ReceivedQueries, OPEN_QUERIES_MAX, REMEMBERED_QUERIES_MAX } from './received-queries.ts';
import { SENT_QUERIES_MAX, SentQueries, type QuerySpec } from './sent-queries.ts';

/** Built-in query handler. Returns up to 1,024 bytes, or undefined to defer to the application. */
export type OwnAnswer = (env: QueryEnv, payload: Uint8Array) => Uint8Array | undefined;

/** Counts since this instance started. */
export interface QueriesCounts {
  readonly received: number;
  /** Duplicate queries received. */
  readonly repeated: number;
  /** Queries refused because too many were open. */
  readonly busy: number;
  /** Answers to unknown or finished queries, or from members that weren't asked. */
  readonly strayAnswers: number;
  /** Messages from nodes that aren't in the member list. */
  readonly strangers: number;
  /** Copies not forwarded because too many were pending. */
  readonly notPassedOn: number;
}

export class QueryFeature implements Feature {
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #forwarder: QueryForwarder;
  readonly #receivedQueries: ReceivedQueries;
  readonly #sentQueries: SentQueries;
  readonly #builtInAnswers = new Map<string, OwnAnswer>([[`${OWN_PREFIX}ping`, () => NO_VALUE]]);
  #receivedCount = 0;
  #repeatedCount = 0;
  #strayAnswers = 0;
  #strangers = 0;

  constructor(view: FeatureView, channels: Channels) {
    this.#view = view;
    this.#channels = channels;
    this.#forwarder = new QueryForwarder(view, channels, (env, by, refusal) =>
      this.#sentQueries.handleAnswer(env, by, refusal),
    );
    this.#receivedQueries = new ReceivedQueries(view, channels);
    this.#sentQueries = new SentQueries(view, this.#forwarder);
  }

  // Commands.

  /**
   * Starts a query. Results arrive as events, ending with `query-ended`.
   *
   * @throws UsageError QUERY_TOO_LARGE, TOO_MANY_QUERIES, BAD_OPTION, TAGS_TOO_LARGE
   */
  ask(env: QueryEnv, spec: QuerySpec): QueryId {
    return this.#sentQueries.startQuery(env, spec);
  }

  /** Returns a live view of an open query. It keeps working after the query ends. */
  statusOf(id: QueryId): QueryStatus {
    return this.#sentQueries.statusOf(id);
  }

  /** Returns false if the query has already ended. */
  cancel(env: QueryEnv, id: QueryId): boolean {
    return this.#sentQueries.cancel(env, id);
  }

  /**
   * Answers a received query. Returns false if it is too late, or if it was already answered.
   *
   * @throws UsageError QUERY_TOO_LARGE; the query is then refused as `too-large`
   */
  respond(env: QueryEnv, id: QueryId, value: Uint8Array): boolean {
    if (value.length <= LARGE_BYTES_MAX) return this.#reply(env, id, 'answered', value);
    this.#reply(env, id, 'too-large', NO_VALUE);
    const text = `the answer is ${value.length} bytes, but the limit is ${LARGE_BYTES_MAX}`;
    throw new UsageError('QUERY_TOO_LARGE', text);
  }

  /** Refuses a received query. `value` is an error message, truncated to 1,024 bytes. */
  refuse(env: QueryEnv, id: QueryId, why: Refusal, value: Uint8Array = NO_VALUE): boolean {
    return this.#reply(env, id, why, value.subarray(0, QUERY_BYTES_MAX));
  }

  /** Registers a built-in handler for this name, which must start with `hearsay:`. */
  provide(name: string, answer: OwnAnswer): void {
    this.#builtInAnswers.set(name, answer);
  }

  get counts(): QueriesCounts {
    return {
      received: this.#receivedCount,
      repeated: this.#repeatedCount,
      busy: this.#receivedQueries.rejected,
      strayAnswers: this.#strayAnswers,
      strangers: this.#strangers,
      notPassedOn: this.#forwarder.rejected,
    };
  }

  // Inputs.

  handleMessage(env: QueryEnv, from: Peer, message: QueryMessage, waitedMs = 0): void {
    const { roster } = this.#view;
    const sender = roster.info(roster.slotOfPeer(from))?.name;
    if (sender === undefined) {
      this.#strangers++;
      return;
    }
    const { id } = message;
    switch (message.type) {
      case 'query':
        // A copy that a channel has held up may be older than the memory of its query.
        if (waitedMs < message.remainingMs) this.#handleQuery(env, from, message);
        return;
      case 'query-receipt':
        if (message.of !== 'query') this.#receivedQueries.handleReplyAck(from, id, message.of);
        else if (this.#forwarder.handleQueryAck(from, id))
          this.#sentQueries.noteDelivered(env, id, sender);
        return;
      case 'query-answer': {
        const of = message.outcome === 'acknowledged' ? 'acknowledgement' : 'answer';
        this.#send(env, from, { type: 'query-receipt', id, of });
        const result = this.#sentQueries.handleAnswer(env, sender, message);
        if (result === 'not-asked') this.#strayAnswers++;
      }
    }
  }

  handleTimer(env: QueryEnv, timer: number, arg: number): void {
    switch (timer) {
      case Timer.QueryStart: {
        const query = this.#sentQueries.queryForSelf(arg);
        if (query !== undefined) {
          this.#acceptQuery(env, query);
          this.#sentQueries.noteDelivered(env, query.id, query.asker);
        }
        return this.#sentQueries.sendQuery(env, arg);
      }
      case Timer.QueryFollowUp:
        return this.#sentQueries.sendFollowUps(env, arg);
      case Timer.QueryDeadline:
        return this.#sentQueries.handleDeadline(env, arg);
      case Timer.QueryRetransmit:
        return this.#forwarder.handleRetransmit(env, arg);
      case Timer.QueryReply:
        return this.#receivedQueries.handleReplyTimer(env, arg);
      case Timer.QueryExpiry:
        return this.#receivedQueries.expireQueries(env);
    }
  }

  /** Only handles copies of queries. Replies are retransmitted on a timer. */
  handleSendFailure(env: QueryEnv, peer: Peer, token: number): void {
    this.#forwarder.handleSendFailure(env, peer, token);
  }

  handleMemberChange(env: QueryEnv, before: Member | undefined, after: Member | undefined): void {
    const isLiveNow = after !== undefined && isLive(after.status);
    if (before !== undefined && !isLiveNow) this.#sentQueries.handleMemberLost(env, before.name);
  }

  forgetAll(env: QueryEnv): void {
    this.#sentQueries.cancelAll(env);
  }

  // Status.

  resourceUsage(): readonly ResourceUsage[] {
    const { openCount, size } = this.#receivedQueries;
    const { openCopies } = this.#forwarder;
    return [
      {
        what: 'own queries',
        count: this.#sentQueries.openCount,
        countMax: SENT_QUERIES_MAX,
      },
      { what: 'unanswered queries', count: openCount, countMax: OPEN_QUERIES_MAX },
      { what: 'queries remembered', count: size, countMax: REMEMBERED_QUERIES_MAX },
      { what: 'forwarded queries', count: openCopies, countMax: QUERY_COPIES_MAX },
    ];
  }

  rejectionCounts(): Readonly<Record<string, number>> {
    const { busy, strayAnswers, strangers, notPassedOn } = this.counts;
    return {
      queries: busy,
      answersToFinishedQueries: strayAnswers,
      queriesFromNonMembers: strangers,
      queryCopies: notPassedOn,
    };
  }

  #handleQuery(env: QueryEnv, from: Peer, query: Query): void {
    const { id, asker } = query;
    const { roster, self } = this.#view;
    const askerInfo = roster.info(roster.slot(asker));
    if (askerInfo === undefined || asker === self.name) {
      this.#strangers++;
      return;
    }
    const result = this.#acceptQuery(env, query);
    if (result === 'busy') {
      this.#send(env, askerInfo.peer, {
        type: 'query-answer',
        id,
        outcome: 'busy',
        value: NO_VALUE,
      });
      return;
    }
    if (result === 'again') this.#repeatedCount++;
    this.#send(env, from, { type: 'query-receipt', id, of: 'query' });
    const isForThisNodeOnly =
      query.first > query.last || (query.first === query.last && query.first === self.info.nodeId);
    if (isForThisNodeOnly || isLarge(query.payload)) return;
    if (this.#receivedQueries.markForwarded(id, query)) this.#forwarder.forwardQuery(env, query);
  }

  /** Sends a reply that is only repeated if its cause is. */
  #send(env: QueryEnv, to: Peer, message: QueryMessage): void {
    this.#channels.post(env, to, message, 'rare');
  }

  /** Gives a query to the application, or answers it if the protocol itself can. */
  #acceptQuery(env: QueryEnv, query: Query): 'new' | 'again' | 'busy' {
    const result = this.#receivedQueries.addQuery(env, query);
    if (result !== 'new') return result;
    this.#receivedCount++;
    const { id, name, payload, asker: from, remainingMs } = query;
    const answer = this.#builtInAnswers.get(name)?.(env, payload);
    if (answer !== undefined) this.#reply(env, id, 'answered', answer);
    else env.emit({ type: 'query-received', id, name, payload, from, leftMs: remainingMs });
    return result;
  }

  #reply(env: QueryEnv, id: QueryId, outcome: QueryOutcome, value: Uint8Array): boolean {
    const answer: QueryAnswer = { type: 'query-answer', id, outcome, value };
    const isAccepted = this.#receivedQueries.reply(env, answer);
    // Has no effect unless this node itself started the query.
    if (isAccepted) this.#sentQueries.handleAnswer(env, this.#view.self.name, answer);
    return isAccepted;
  }
}
