/** Messages that voters use to choose which node runs a job. All are sent as packets. */
export type VoteMessage = VoteRequest | VoteReply;

/** 64 random bits that identify one `runOnce` call, formatted like a nodeId. */
export type Ticket = string;

/** The vote of one voter for one job. */
export interface Vote {
  readonly ticket: Ticket;
  /** Time at which the job was due, in ms since 1970. */
  readonly dueMs: number;
}

/** Asks a voter for its vote on a job. Without `voteFor` it changes nothing (pre-vote). */
export interface VoteRequest {
  readonly type: 'vote-request';
  readonly ticket: Ticket;
  /** The sender's ticket, or the ticket of a rival it has conceded to. */
  readonly voteFor: Ticket | undefined;
  readonly key: string;
  readonly dueMs: number;
  /** Sorted names. */
  readonly voters: readonly string[];
  /** True while the sender compares its list of voters with those of other members. */
  readonly isNewList: boolean;
  /** The sender's monotonic clock, echoed in the reply. */
  readonly sentMs: number;
}

/** A voter's vote and clocks. `voters` is its own list if that differs, and otherwise empty. */
export interface VoteReply {
  readonly type: 'vote-reply';
  readonly ticket: Ticket;
  readonly sentMs: number;
  readonly vote: Vote | undefined;
  /** True if an earlier vote on this job may have been forgotten. */
  readonly abstains: boolean;
  readonly wallMs: number;
  /** Time since this instance joined, on its monotonic clock. */
  readonly uptimeMs: number;
  readonly voters: readonly string[];
}

export const JOB_KEY_BYTES_MAX = 256;
/** More voters add latency for little benefit. */
export const VOTERS_MAX = 15;
/** Maximum total size of the voters' names, which share a packet with the key. */
export const VOTERS_BYTES_MAX = 896;
/** How long a voter remembers a vote: 24 hours. */
export const VOTE_MS = 86_400_000;
