/**
 * Queries that this node starts.
 *
 * Up to {@link FANOUT} members receive the query directly. Otherwise copies go along a tree, and
 * after a while this node sends it directly to the members that have not replied, because a member
 * that forwards may have failed or may not know them.
 */
import { isGuest } from '../../membership/members/guest.ts';
import { hasTags, TAGS_BYTES_MAX } from '../../membership/members/member-info.ts';
import type { MemberInfo, Tags } from '../../membership/members/member-info.ts';
import { coverageMark, UsageError, nodeId, textBytes } from '../../core/index.ts';
import { checkTags } from '../../membership/contract/config.ts';
import { type QueryEnv, type QueryEnd, Timer } from './env.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import { NO_RANGE } from '../kit/fan-out-tree.ts';
import { NO_VALUE } from '../kit/payload.ts';
import { isLarge } from './large.ts';
import { LARGE_BYTES_MAX, QUERY_MS_MAX, QUERY_NAME_BYTES_MAX } from './messages.ts';
import type { Query, QueryAnswer, QueryId } from './messages.ts';
import { FANOUT, type QueryForwarder } from './query-forwarder.ts';
import { QueryProgress, type QueryStatus } from './query-progress.ts';
import { queryStatement } from './signed-queries.ts';

export interface QuerySpec {
  /** 1 … 128 bytes. The protocol itself answers names that begin with `hearsay:`. */
  readonly name: string;
  /** At most 65,537 bytes. */
  readonly payload: Uint8Array;
  /** Only members that have all of these tags. */
  readonly where?: Tags;
  /** Only these members, by name. Names of members that are not live are ignored. */
  readonly names?: readonly string[];
  /** Milliseconds, 1 … 600,000. */
  readonly deadlineMs: number;
  /** Number of answers after which the query ends. */
  readonly answersMax?: number;
  /** Requests an acknowledgement before each answer; default true. */
  readonly acknowledge?: boolean;
}

interface SentQuery {
  readonly query: Query;
  readonly progress: QueryProgress;
  readonly expiresMs: number;
  readonly timerNumber: number;
  /** Names of members to send it to directly. Undefined until it was sent along the tree. */
  directTargets: string[] | undefined;
}

export class SentQueries {
  readonly #view: FeatureView;
  readonly #forwarder: QueryForwarder;
  readonly #queries = new Map<QueryId, SentQuery>();
  readonly #byTimer = new Map<number, SentQuery>();

  constructor(view: FeatureView, forwarder: QueryForwarder) {
    this.#view = view;
    this.#forwarder = forwarder;
  }

  get openCount(): number {
    return this.#queries.size;
  }

  /** @throws UsageError QUERY_TOO_LARGE, TOO_MANY_QUERIES, BAD_OPTION, TAGS_TOO_LARGE */
  startQuery(env: QueryEnv, spec: QuerySpec): QueryId {
    checkQuerySpec(spec);
    this.#view.self.signer?.checkRole('query', spec.name);
    if (this.#queries.size >= SENT_QUERIES_MAX) {
      const advice = 'wait for one to finish, or cancel one';
      const text = `query: ${SENT_QUERIES_MAX} queries are already open: ${advice}`;
      throw new UsageError('TOO_MANY_QUERIES', text);
    }
    const { name, payload, where = {}, deadlineMs, acknowledge = true } = spec;
    const id = nodeId(env.random.u32(), env.random.u32());
    const asker = this.#view.self.name;
    const targets = this.#targets(spec);
    // A forwarded query does not contain names. Only the asker can report a large one as refused.
    const isForwarded = spec.names === undefined && targets.length > FANOUT && !isLarge(payload);
    const spreadMs = isForwarded
      ? Math.min(targets.length * REPLY_SPREAD_MS, deadlineMs * REPLY_SPREAD_SHARE_MAX)
      : 0;
    const remainingMs = Math.floor(deadlineMs);
    const query: Query = {
      type: 'query',
      id,
      asker,
      name,
      payload,
      where,
      ...NO_RANGE,
      remainingMs,
      spreadMs: Math.floor(spreadMs),
      acknowledge,
    };
    const proof = this.#view.self.signer?.sign(queryStatement(query));
    const sent: SentQuery = {
      query: proof === undefined ? query : { ...query, proof },
      progress: new QueryProgress(targets, spec.answersMax ?? Infinity),
      expiresMs: env.now + remainingMs,
      timerNumber: this.#view.nextSeq(),
      directTargets: isForwarded ? undefined : targets.filter((name) => name !== asker),
    };
    this.#queries.set(id, sent);
    this.#byTimer.set(sent.timerNumber, sent);
    // The first event must not come before the caller knows the id.
    env.after(0, Timer.QueryStart, sent.timerNumber);
    env.after(remainingMs, Timer.QueryDeadline, sent.timerNumber);
    return id;
  }

  statusOf(id: QueryId): QueryStatus {
    return this.#queries.get(id)?.progress ?? new QueryProgress([], 1);
  }

  cancel(env: QueryEnv, id: QueryId): boolean {
    const sent = this.#queries.get(id);
    if (sent === undefined) return false;
    this.#end(env, sent, 'cancelled');
    return true;
  }

  cancelAll(env: QueryEnv): void {
    for (const sent of this.#queries.values()) this.#end(env, sent, 'cancelled');
  }

  /** Returns a new query if this node itself must answer it. */
  queryForSelf(timerNumber: number): Query | undefined {
    const { progress, query } = this.#byTimer.get(timerNumber) ?? {};
    return query && progress?.silentMembers.includes(query.asker) ? query : undefined;
  }

  /** Sends a new query to the other members. */
  sendQuery(env: QueryEnv, timerNumber: number): void {
    const sent = this.#byTimer.get(timerNumber);
    if (sent === undefined) return;
    this.#endIfDone(env, sent);
    if (sent.directTargets !== undefined) return this.sendFollowUps(env, timerNumber);
    sent.directTargets = [];
    this.#forwarder.sendAlongTree(env, sent.query, this.#liveMembers(silentOthers(sent)));
    env.after(this.#followUpMs(sent), Timer.QueryFollowUp, timerNumber);
  }

  /** Sends the query directly to members that have not replied, a few at a time. */
  sendFollowUps(env: QueryEnv, timerNumber: number): void {
    const sent = this.#byTimer.get(timerNumber);
    if (sent === undefined) return;
    const directTargets = (sent.directTargets ??= []);
    if (directTargets.length === 0) {
      directTargets.push(...silentOthers(sent));
      if (directTargets.length === 0) return;
      coverageMark('query-follow-up');
    }
    const batch = directTargets.splice(0, DIRECT_BATCH);
    const remainingMs = Math.max(0, Math.floor(sent.expiresMs - env.now));
    for (const info of this.#liveMembers(batch)) {
      this.#forwarder.sendCopy(env, { ...sent.query, remainingMs, spreadMs: 0 }, [info]);
    }
    const delayMs = directTargets.length > 0 ? DIRECT_INTERVAL_MS : this.#followUpMs(sent);
    env.after(delayMs, Timer.QueryFollowUp, timerNumber);
  }

  handleDeadline(env: QueryEnv, timerNumber: number): void {
    const sent = this.#byTimer.get(timerNumber);
    if (sent !== undefined) this.#end(env, sent, 'deadline');
  }

  /** A member acknowledged a copy. */
  noteDelivered(env: QueryEnv, id: QueryId, by: string): void {
    this.handleAnswer(env, by, {
      type: 'query-answer',
      id,
      outcome: 'acknowledged',
      value: NO_VALUE,
    });
  }

  handleAnswer(env: QueryEnv, by: string, answer: QueryAnswer): 'new' | 'known' | 'not-asked' {
    const { id, outcome, value } = answer;
    const sent = this.#queries.get(id);
    const result = sent?.progress.applyReply(by, outcome) ?? 'not-asked';
    if (sent === undefined || result !== 'new') return result;
    if (outcome === 'acknowledged') env.emit({ type: 'query-acknowledged', id, by });
    else if (outcome === 'answered') env.emit({ type: 'query-answered', id, by, value });
    else env.emit({ type: 'query-refused', id, by, why: outcome, value });
    this.#endIfDone(env, sent);
    return result;
  }

  handleMemberLost(env: QueryEnv, name: string): void {
    for (const sent of this.#queries.values()) {
      sent.progress.markLost(name);
      this.#endIfDone(env, sent);
    }
  }

  #targets({ names, where = {} }: QuerySpec): string[] {
    const all = names ?? Array.from(this.#view.liveMembers(), ({ name }) => name);
    return this.#liveMembers(new Set(all))
      .filter((info) => !isGuest(info) && hasTags(this.#view.tagsOf(info), where))
      .map(({ name }) => name);
  }

  #liveMembers(names: Iterable<string>): MemberInfo[] {
    const { roster } = this.#view;
    return [...names].flatMap((name) => {
      const slot = roster.slot(name);
      const info = roster.info(slot);
      return info !== undefined && roster.isLive(slot) ? [info] : [];
    });
  }

  #followUpMs({ query }: SentQuery): number {
    return query.spreadMs + FOLLOW_UP_ROUNDS * this.#view.config.gossipIntervalMs;
  }

  #endIfDone(env: QueryEnv, sent: SentQuery): void {
    const { endReason } = sent.progress;
    if (endReason !== undefined) this.#end(env, sent, endReason);
  }

  #end(env: QueryEnv, sent: SentQuery, why: QueryEnd): void {
    const { id } = sent.query;
    if (!this.#queries.delete(id)) return;
    this.#byTimer.delete(sent.timerNumber);
    this.#forwarder.cancelCopies(id);
    env.emit({ type: 'query-ended', id, why, counts: sent.progress.counts });
  }
}

/** Members other than this node that are not known to have received the query. */
function silentOthers({ progress, query }: SentQuery): string[] {
  return progress.silentMembers.filter((name) => name !== query.asker);
}

/** @throws UsageError QUERY_TOO_LARGE, BAD_OPTION, TAGS_TOO_LARGE */
function checkQuerySpec(spec: QuerySpec): void {
  const { answersMax = 1, deadlineMs, name, names = [], payload, where = {} } = spec;
  checkQueryName(name);
  if (!Array.isArray(names) || names.some((one) => typeof one !== 'string')) {
    throw new UsageError('BAD_OPTION', 'query: `names` must be an array of member names');
  }
  if (payload.length > LARGE_BYTES_MAX) {
    const text = `query: the payload is ${payload.length} B, but the limit is ${LARGE_BYTES_MAX} B`;
    throw new UsageError('QUERY_TOO_LARGE', text);
  }
  if (!isWithinRange(deadlineMs, QUERY_MS_MAX)) {
    const text = `query: expected a deadline of 1 to ${QUERY_MS_MAX} ms, not ${deadlineMs}`;
    throw new UsageError('BAD_OPTION', text);
  }
  if (!isWithinRange(answersMax, Infinity)) {
    throw new UsageError('BAD_OPTION', 'query: the answer limit must be at least 1');
  }
  checkTags(where, TAGS_BYTES_MAX, 'where'); // Each copy contains them.
}

/** Also false for values of other types, which programs in JavaScript may give. */
function isWithinRange(value: number, max: number): boolean {
  return typeof value === 'number' && value >= 1 && value <= max;
}

/** @throws UsageError BAD_OPTION */
export function checkQueryName(name: string): void {
  const bytes = typeof name === 'string' ? textBytes(name) : 0;
  if (bytes >= 1 && bytes <= QUERY_NAME_BYTES_MAX) return;
  const text = `query: expected a name of 1 to ${QUERY_NAME_BYTES_MAX} bytes, not ${bytes}`;
  throw new UsageError('BAD_OPTION', text);
}

/** Limit of open queries that this node has started. */
export const SENT_QUERIES_MAX = 64;
/** The members spread their replies: at most a thousand (1 MB) arrive in a second… */
const REPLY_SPREAD_MS = 1;
/** …but replies are delayed by at most this fraction of the deadline. */
const REPLY_SPREAD_SHARE_MAX = 1 / 4;
/** Time for the copies to pass the tree, with one or two lost. */
const FOLLOW_UP_ROUNDS = 4;
/** Size and interval of the batches that are sent directly. */
const DIRECT_BATCH = 32;
const DIRECT_INTERVAL_MS = 20;
