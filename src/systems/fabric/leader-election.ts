/** Election of the peer that gets the blocks from the ordering service: the first by name. */
export type LeaderState = 'waiting' | 'proposing' | 'following' | 'leading';

export class LeaderElection {
  readonly #name: string;
  state: LeaderState = 'waiting';
  leader: string | undefined;
  /** Time of the next step: the end of the grace period, of a proposal, or of the leader. */
  #dueMs: number;
  #hasBetterCandidate = false;

  constructor(name: string, now: number) {
    this.#name = name;
    this.#dueMs = now + GRACE_MS;
  }

  /** Returns the message that is due, if any. Called about once a second. */
  next(now: number): 'proposal' | 'leader' | undefined {
    if (now < this.#dueMs) return undefined;
    if (this.state === 'leading' || (this.state === 'proposing' && !this.#hasBetterCandidate)) {
      this.state = 'leading';
      this.leader = this.#name;
      this.#dueMs = now + LEADER_INTERVAL_MS;
      return 'leader';
    }
    this.state = 'proposing';
    this.leader = undefined;
    this.#hasBetterCandidate = false;
    this.#dueMs = now + PROPOSAL_MS;
    return 'proposal';
  }

  handleProposal(name: string): void {
    if (name < this.#name) this.#hasBetterCandidate = true;
  }

  /** Returns true for a new leader. If there are two, the first by name stays. */
  handleLeader(name: string, now: number): boolean {
    if (this.state === 'leading' && this.#name < name) return false;
    const isNew = this.leader !== name;
    this.state = 'following';
    this.leader = name;
    this.#dueMs = now + LEADER_LOST_MS;
    return isNew;
  }
}

const GRACE_MS = 15_000;
const PROPOSAL_MS = 5000;
const LEADER_INTERVAL_MS = 5000;
const LEADER_LOST_MS = 10_000;
