/**
 * A node's term, vote, record and leader. Only this class changes them.
 *
 * The rules follow Raft (Ongaro and Ousterhout 2014, figure 2), with one record in place of a log.
 * With a referee, its compare-and-set replaces the vote. Unlike in Raft:
 *
 * - A voter doesn't refuse an outdated candidate. Its answer has the newer record, which ends the
 *   candidacy.
 * - Nothing is saved to disk, because a restarted node has a new voter ID.
 */
import { ANYONE, type NodeId } from '../../../core/index.ts';
import type { Mandate, Route } from '../contract/messages.ts';
import { isNewer, NO_RECORD, type LockRecord } from '../contract/voter-record.ts';
import type { Leader } from '../leader/leader.ts';

export class Leadership {
  /** Never decreases. */
  #term = 0;
  /** This node's vote in the current term. Once it's cast, only a new term changes it. */
  #votedFor = ANYONE;
  /** The voters' record. Only a newer one replaces it, except in `winRecord`. */
  #record = NO_RECORD;
  /** When this node received or wrote the record's claims, which count down from then. */
  #recordMs = 0;
  /** Where calls go. It may be from an earlier term, or only what another node has reported. */
  #leader: Route | undefined;
  /** The term in which `#leader` was last set. Never above `#term`. */
  #leaderTerm = 0;
  /** Who chose `#leader`. Only naming a leader changes it, and a mere report leaves it unknown. */
  #mandate: Mandate | undefined;
  /** When this node last heard from a leader, itself included. Reports by others don't count. */
  #heardMs = -Infinity;
  /** Set while this node grants locks. Any higher term that it sees clears it. */
  #leaderState: Leader | undefined;
  readonly #onStepDown: () => void;

  /** @param onStepDown ends whatever else this node does as a leader or candidate */
  constructor(onStepDown: () => void) {
    this.#onStepDown = onStepDown;
  }

  // Changes of role

  /** A higher term makes any node a follower that hasn't voted yet. */
  adoptTerm(term: number): void {
    if (term <= this.#term) return;
    this.#term = term;
    this.#votedFor = ANYONE;
    this.stepDown();
  }

  /** Starts a new term, at least `termMin`, and votes for this node. It must not be leading. */
  becomeCandidate(self: NodeId, termMin: number): void {
    this.#term = Math.max(this.#term + 1, termMin);
    this.#votedFor = self;
  }

  /** Call it after winning the current term, from the voters or the referee. */
  becomeLeader(state: Leader): void {
    this.#leaderState = state;
  }

  /** Becomes a follower in the same term. The vote stays. */
  stepDown(): void {
    this.#leaderState = undefined;
    this.#onStepDown();
  }

  // Votes and records

  /** Returns false if this node has already voted in this term. */
  vote(candidate: NodeId): boolean {
    if (this.#votedFor !== ANYONE) return false;
    this.#votedFor = candidate;
    return true;
  }

  /** Returns false if the record is no newer than this node's. */
  adoptRecord(record: LockRecord, now: number): boolean {
    if (!isNewer(record, this.#record)) return false;
    this.writeRecord(record, now);
    return true;
  }

  /** Stores a record that the caller knows to be newer, as a leader's next version is. */
  writeRecord(record: LockRecord, now: number): void {
    this.#record = record;
    this.#recordMs = now;
  }

  /**
   * Takes the record that this node has won. After a bootstrap (a "founding"), or as the survivor
   * of a pair, it's the only voter. No claim is new, so the record keeps its time.
   */
  winRecord(record: LockRecord): void {
    this.#record = record;
  }

  // The leader

  /** Notes whom to call. It keeps the known mandate if the leader and term are unchanged. */
  learnOfLeader(leader: Route, mandate: Mandate | undefined): void {
    const isSame = this.#leaderTerm === this.#term && leader.nodeId === this.#leader?.nodeId;
    this.#mandate = mandate ?? (isSame ? this.#mandate : undefined);
    this.#leader = leader;
    this.#leaderTerm = this.#term;
  }

  /** Like `learnOfLeader`, for a message from the leader. It restarts the election timeout. */
  hearFromLeader(leader: Route, mandate: Mandate | undefined, now: number): void {
    this.learnOfLeader(leader, mandate);
    this.#heardMs = now;
  }

  /** Ends the election timeout early. */
  expireLeader(): void {
    this.#heardMs = -Infinity;
  }

  /** The leader is known to have stepped down. */
  forgetLeader(): void {
    this.#leader = undefined;
  }

  get term(): number {
    return this.#term;
  }

  get votedFor(): NodeId {
    return this.#votedFor;
  }

  get record(): LockRecord {
    return this.#record;
  }

  get recordMs(): number {
    return this.#recordMs;
  }

  get leader(): Route | undefined {
    return this.#leader;
  }

  get mandate(): Mandate | undefined {
    return this.#mandate;
  }

  get heardMs(): number {
    return this.#heardMs;
  }

  get leaderState(): Leader | undefined {
    return this.#leaderState;
  }
}
