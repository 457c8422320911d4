/** Messages with which voters choose the one node that runs a job. All by packet. */
export type VoteMessage = VoteRequest | VoteReply;

/** Random 64 bits that stand for one call of `runOnce`, in the format of a nodeId. */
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
  /** The sender's ticket, or that of the rival to which it has conceded. */
  readonly voteFor: Ticket | undefined;
  readonly key: string;
  readonly dueMs: number;
  /** Sorted names. */
  readonly voters: readonly string[];
  /** True while the sender compares its list of voters with those of other members. */
  readonly isNewList: boolean;
  /** Steady clock of the sender, which the reply repeats. */
  readonly sentMs: number;
}

/** The vote and the clocks of a voter. `voters` is its own list if that differs, else empty. */
export interface VoteReply {
  readonly type: 'vote-reply';
  readonly ticket: Ticket;
  readonly sentMs: number;
  readonly vote: Vote | undefined;
  /** True if an earlier vote on this job may have been forgotten. */
  readonly abstains: boolean;
  readonly wallMs: number;
  /** Time since this instance joined, by its steady clock. */
  readonly uptimeMs: number;
  readonly voters: readonly string[];
}

export function isOfVoting(message: { readonly type: string }): message is VoteMessage {
  return message.type.startsWith('vote-');
}

export const JOB_KEY_BYTES_MAX = 256;
/** More voters cost time and add little. */
export const VOTERS_MAX = 15;
/** Size of all names of voters. They share a packet with the key. */
export const VOTERS_BYTES_MAX = 896;
/** Time for which a voter remembers a vote: 24 hours. */
export const VOTE_MS = 86_400_000;
