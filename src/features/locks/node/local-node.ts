/** What one node knows of the leader. Its roles as caller, leader and voter share this. */
import { ROUNDING_MS, type Peer } from '../../../core/index.ts';
import type { Use } from '../../channel/protocol.ts';
import { untilBeat } from '../../../membership/contract/beat.ts';
import { callCodec } from '../contract/codec.ts';
import { type LockEnv, type LockMembers, type LockMessage, Timer } from '../contract/env.ts';
import type { Leader } from '../leader/leader.ts';
import { SILENCE_MS } from '../contract/limits.ts';
import type { CallMessage, Mandate, Route } from '../contract/messages.ts';
import type { ProcessList } from '../contract/process-list.ts';

export class LocalNode {
  readonly members: LockMembers;
  list = NO_LIST;
  term = 0;
  /** The last known leader. */
  leader: Route | undefined;
  /** Undefined until that leader itself has answered. */
  mandate: Mandate | undefined;
  /** Time of the last sign of a leader. */
  heardMs = -Infinity;
  /** Set while this node leads. */
  office: Leader | undefined;
  /** Time at which this node may drop out of the lists of other processes. */
  listedUntilMs = -Infinity;
  isLeaving = false;
  /** Messages to this node itself. It handles them at the end of the handler. */
  readonly inbox: LockMessage[] = [];
  readonly #onResign: () => void;
  #leaderTerm = 0;
  /** Times of the timers that have not fired, earliest first. */
  readonly #wakesMs: number[] = [];

  /** @param onResign ends all that this node does as a leader or a candidate */
  constructor(members: LockMembers, onResign: () => void) {
    this.members = members;
    this.#onResign = onResign;
  }

  hasLeader(now: number): boolean {
    return this.leader !== undefined && now - this.heardMs < SILENCE_MS;
  }

  /** A node adopts every higher term, and from then on ignores the leaders of older ones. */
  adoptTerm(term: number): void {
    if (term <= this.term) return;
    this.term = term;
    this.resign();
  }

  resign(): void {
    this.office = undefined;
    this.#onResign();
  }

  /** Notes whom to call. A late message does not undo what is known of the same leader. */
  pointTo(leader: Route, mandate: Mandate | undefined): void {
    const isSame = this.#leaderTerm === this.term && leader.nodeId === this.leader?.nodeId;
    this.mandate = mandate ?? (isSame ? this.mandate : undefined);
    this.leader = leader;
    this.#leaderTerm = this.term;
  }

  /** Returns the time of periodic work that last ran at `sinceMs`. */
  nextBeat(sinceMs: number, intervalMs: number): number {
    return sinceMs + untilBeat(this.members.beatMs?.() ?? sinceMs, sinceMs, intervalMs);
  }

  /** Asks for a `LockWake` at this time at the latest. Ask again after each one. */
  wakeAt(env: LockEnv, atMs: number): void {
    if (atMs >= (this.#wakesMs[0] ?? Infinity)) return;
    this.#wakesMs.unshift(atMs);
    env.after(Math.max(0, atMs - env.now) + ROUNDING_MS, Timer.LockWake);
  }

  handleWake(now: number): void {
    while (now >= (this.#wakesMs[0] ?? Infinity)) this.#wakesMs.shift();
  }

  isSelf(env: LockEnv, { nodeId }: Route): boolean {
    return nodeId === this.members.book.nodeIdOf(env.self);
  }

  routeOf(peer: Peer): Route {
    const { book } = this.members;
    return { nodeId: book.nodeIdOf(peer), address: book.addressOf(peer) };
  }

  peerOf(route: Route): Peer {
    return this.members.book.peer(route.address, route.nodeId);
  }

  /**
   * Messages of calls prefer the channel. Those of voters take it only for its relay, because a
   * stream that stalls would look like a node that has failed.
   */
  send(
    env: LockEnv,
    to: Route,
    message: LockMessage,
    use: Use = isCallMessage(message) ? 'frequent' : 'rare',
  ): void {
    if (this.isSelf(env, to)) this.inbox.push(message);
    else this.members.post(env, this.peerOf(to), message, use);
  }

  liveRoutes(): Route[] {
    return Array.from(this.members.live(), (peer) => this.routeOf(peer));
  }
}

export function isCallMessage(message: LockMessage): message is CallMessage {
  return message.type in callCodec.numbers;
}

/** A node without a list only answers, so that it does not block a founding by silence. */
const NO_LIST: ProcessList = {
  settleMs: 0,
  mayVote: false,
  isRefereed: true,
  addresses: () => [],
  listedForMs: () => Infinity,
  problem: undefined,
};
