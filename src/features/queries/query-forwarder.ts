/**
 * Sends copies of queries, and repeats each until its receiver acknowledges it.
 *
 * If a receiver does not acknowledge, another member of its part of the tree takes its place, and
 * forwards the query to it as well.
 */
import { hasTags, type MemberInfo } from '../../membership/members/member-info.ts';
import { coverageMark, type Peer } from '../../core/index.ts';
import { type QueryEnv, Timer } from './env.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import type { Channels } from '../channel/protocol.ts';
import { isLarge, LargeSends, refusalOf } from './large.ts';
import { isWithin, pickDelegate, splitRange } from '../kit/fan-out-tree.ts';
import type { Query, QueryAnswer, QueryId } from './messages.ts';

interface QueryCopy {
  readonly query: Query;
  readonly expiresMs: number;
  /** One of them receives the copy and forwards it to the others. */
  readonly members: readonly MemberInfo[];
  readonly triedNames: string[];
  /** Identifies the current attempt in timers and send failures. */
  timerNumber: number;
  to: MemberInfo;
  attempts: number;
}

type RefusalListener = (env: QueryEnv, by: string, refusal: QueryAnswer) => void;

export class QueryForwarder {
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #large: LargeSends<QueryCopy>;
  readonly #onRefusal: RefusalListener;
  /** By `copyKey`. */
  readonly #copies = new Map<string, QueryCopy>();
  readonly #byTimer = new Map<number, QueryCopy>();
  /** Number of copies not sent because too many were pending. */
  rejected = 0;

  /** @param onRefusal called if a large payload has no way to a member */
  constructor(view: FeatureView, channels: Channels, onRefusal: RefusalListener) {
    this.#view = view;
    this.#channels = channels;
    this.#large = new LargeSends(channels);
    this.#onRefusal = onRefusal;
  }

  get openCopies(): number {
    return this.#copies.size;
  }

  /** Forwards a received query to all members in its range. */
  forwardQuery(env: QueryEnv, query: Query): void {
    coverageMark('query-passed-on');
    const { self } = this.#view;
    const members: MemberInfo[] = [];
    for (const info of this.#view.liveMembers()) {
      if (!isWithin(info.nodeId, query)) continue;
      if (info.name === self.name || info.name === query.asker) continue;
      if (hasTags(this.#view.tagsOf(info), query.where)) members.push(info);
    }
    this.sendAlongTree(env, query, members);
  }

  /** Sends a few members copies that they forward to the others. */
  sendAlongTree(env: QueryEnv, query: Query, members: readonly MemberInfo[]): void {
    for (const part of splitRange(members, FANOUT))
      this.sendCopy(env, { ...query, ...part.range }, part.members);
  }

  /** Sends a copy to one of these members. */
  sendCopy(env: QueryEnv, query: Query, members: readonly MemberInfo[]): void {
    const to = this.#chooseDelegate(env, members, []);
    if (to === undefined || this.#copies.has(copyKey(query.id, to.peer))) return;
    if (this.#copies.size >= QUERY_COPIES_MAX) {
      coverageMark('queries-too-many-deliveries');
      this.rejected++;
      return;
    }
    const expiresMs = env.now + query.remainingMs;
    this.#startCopy(env, {
      query,
      expiresMs,
      members,
      triedNames: [],
      timerNumber: 0,
      to,
      attempts: 0,
    });
  }

  /** Returns false if this node has no pending copy to the sender. */
  handleQueryAck(from: Peer, id: QueryId): boolean {
    const copy = this.#copies.get(copyKey(id, from));
    if (copy === undefined) return false;
    this.#removeCopy(copy);
    return true;
  }

  cancelCopies(id: QueryId): void {
    for (const copy of this.#copies.values()) if (copy.query.id === id) this.#removeCopy(copy);
  }

  /** A copy was not acknowledged in time. */
  handleRetransmit(env: QueryEnv, timerNumber: number): void {
    const copy = this.#byTimer.get(timerNumber);
    if (copy === undefined) return;
    if (env.now >= copy.expiresMs) this.#removeCopy(copy);
    else if (copy.attempts < ATTEMPTS_MAX && this.#isLive(copy.to)) this.#sendAttempt(env, copy);
    else this.#tryNextDelegate(env, copy);
  }

  /** Tries the next delegate for a copy that failed, or for all copies to this peer. */
  handleSendFailure(env: QueryEnv, peer: Peer, token: number): void {
    const failed = this.#byTimer.get(token);
    if (failed !== undefined) return this.#handleRefusal(env, failed);
    if (token !== 0) return;
    for (const copy of this.#copies.values())
      if (copy.to.peer === peer) this.#handleRefusal(env, copy);
  }

  #handleRefusal(env: QueryEnv, copy: QueryCopy): void {
    if (copy.members.length === 1 && !isLarge(copy.query.payload))
      this.#channels.post(env, copy.to.peer, messageOf(copy, env.now), 'overdue');
    this.#tryNextDelegate(env, copy);
  }

  #startCopy(env: QueryEnv, copy: QueryCopy): void {
    copy.attempts = 0;
    copy.triedNames.push(copy.to.name);
    this.#copies.set(copyKey(copy.query.id, copy.to.peer), copy);
    this.#sendAttempt(env, copy);
  }

  #sendAttempt(env: QueryEnv, copy: QueryCopy): void {
    this.#byTimer.delete(copy.timerNumber);
    copy.timerNumber = this.#view.nextSeq();
    this.#byTimer.set(copy.timerNumber, copy);
    env.after(this.#view.config.gossipIntervalMs, Timer.QueryRetransmit, copy.timerNumber);
    if (isLarge(copy.query.payload)) return this.#sendLarge(env, copy);
    const isLast = ++copy.attempts === ATTEMPTS_MAX;
    if (isLast) this.#view.checkUdp(env, copy.to.peer);
    // A relay is only worth it for a member whose place no other one can take.
    const use = isLast && copy.members.length === 1 ? 'overdue' : 'rare';
    this.#channels.post(env, copy.to.peer, messageOf(copy, env.now), use, copy.timerNumber);
  }

  #sendLarge(env: QueryEnv, copy: QueryCopy): void {
    const { name, peer } = copy.to;
    const result = this.#large.send(env, copy, peer, messageOf(copy, env.now));
    if (result !== 'no-tcp') return;
    this.#removeCopy(copy);
    this.#onRefusal(env, name, refusalOf(copy.query.id, name));
  }

  #tryNextDelegate(env: QueryEnv, copy: QueryCopy): void {
    this.#removeCopy(copy);
    const { members, query, triedNames } = copy;
    const to =
      triedNames.length < DELEGATES_MAX
        ? this.#chooseDelegate(env, members, triedNames)
        : undefined;
    if (to === undefined) {
      coverageMark('query-undelivered');
      return;
    }
    coverageMark('query-delegate-replaced');
    if (!this.#copies.has(copyKey(query.id, to.peer))) this.#startCopy(env, { ...copy, to });
  }

  #chooseDelegate(
    env: QueryEnv,
    members: readonly MemberInfo[],
    triedNames: readonly string[],
  ): MemberInfo | undefined {
    const { roster } = this.#view;
    const untried = members.filter((info) => !triedNames.includes(info.name) && this.#isLive(info));
    return pickDelegate(untried, env.random, (info) => {
      return roster.status(roster.slotOfInfo(info)) === 'alive';
    });
  }

  #isLive({ peer }: MemberInfo): boolean {
    return this.#view.roster.isLivePeer(peer);
  }

  #removeCopy(copy: QueryCopy): void {
    this.#large.forget(copy);
    this.#copies.delete(copyKey(copy.query.id, copy.to.peer));
    this.#byTimer.delete(copy.timerNumber);
  }
}

function messageOf({ query, expiresMs }: QueryCopy, now: number): Query {
  const remainingMs = Math.max(0, Math.floor(expiresMs - now));
  return { ...query, remainingMs, spreadMs: Math.min(query.spreadMs, remainingMs) };
}

function copyKey(id: QueryId, peer: Peer): string {
  return `${id} ${peer}`;
}

/**
 * Members that one node sends a query to. With 8, a thousand members are at most four hops away,
 * and eight packets of 1.2 kB fit any socket buffer.
 */
export const FANOUT = 8;
/** With 10 % packet loss, one of 770 round trips fails 4 times in a row. */
const ATTEMPTS_MAX = 4;
/** After these attempts the node that started the query asks the other members directly. */
const DELEGATES_MAX = 3;
/** Eight copies for each of 512 queries. */
export const QUERY_COPIES_MAX = 4096;
