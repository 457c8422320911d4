/**
 * The votes of this node: one for each key, saved before it is sent.
 *
 * A voter abstains if it could have voted and forgotten that: if the job was due before this
 * instance joined, or before a job that it no longer remembers. So a wiped disk, or one from a
 * backup, cannot cause a second vote.
 */
import { coverageMark, type LogRecord, ByteReader, ByteWriter } from '../../core/index.ts';
import type { RunOnceEnv } from './env.ts';
import type { JoinProgress } from '../../membership/list/join-progress.ts';
import { readVote, writeVote } from './codec.ts';
import { JOB_KEY_BYTES_MAX, VOTE_MS } from './messages.ts';
import type { Vote, VoteReply, VoteRequest } from './messages.ts';

export class Voter {
  /** Number of votes that were forgotten early, for lack of room. */
  evicted = 0;
  readonly #progress: Readonly<JoinProgress>;
  /** By key, oldest first. */
  readonly #votes = new Map<string, Vote & { readonly expiresMs: number }>();
  /** Latest due time of a forgotten vote. */
  #forgottenMs = -1;

  constructor(progress: Readonly<JoinProgress>) {
    this.#progress = progress;
  }

  get size(): number {
    return this.#votes.size;
  }

  /** Votes if the request asks for it and the rules allow it. */
  handleRequest(env: RunOnceEnv, request: VoteRequest): VoteReply {
    const { ticket, voteFor, key, dueMs, sentMs } = request;
    const wallMs = Math.max(0, Math.floor(env.wallMs));
    const uptimeMs = env.now - (this.#progress.joined?.now ?? env.now);
    const abstains = dueMs < this.#joinedWallMs(env) || dueMs <= this.#forgottenMs;
    const before = this.#votes.get(key)?.ticket;
    // Only the holder of a vote can pass it on, and it never runs the job afterwards.
    const isOpen = !abstains && dueMs <= wallMs && (before ?? ticket) === ticket;
    if (abstains) coverageMark('voter-abstains');
    if (isOpen && voteFor !== undefined && voteFor !== before) {
      if (before !== undefined) coverageMark('vote-passed-on');
      this.#add(key, { ticket: voteFor, dueMs }, env.now + VOTE_MS);
      env.save(encodeVote(key, { ticket: voteFor, dueMs }), true);
    }
    const known = this.#votes.get(key);
    const vote = known && { ticket: known.ticket, dueMs: known.dueMs };
    const clocks = { sentMs, wallMs, uptimeMs: Math.floor(uptimeMs) };
    return { type: 'vote-reply', ticket, vote, abstains, ...clocks, voters: [] };
  }

  restore(env: RunOnceEnv, records: readonly Uint8Array[]): void {
    coverageMark('votes-restored');
    for (const record of records) {
      const from = new ByteReader(record.subarray(1));
      const [key, vote] = [from.text(JOB_KEY_BYTES_MAX), readVote(from)];
      if (from.ok) this.#add(key, vote, env.now + VOTE_MS - Math.max(0, env.wallMs - vote.dueMs));
    }
    this.removeExpired(env.now);
  }

  *snapshot(): Generator<LogRecord> {
    for (const [key, vote] of this.#votes) yield encodeVote(key, vote);
  }

  /** Forgets the oldest votes: the expired ones, and all beyond `sizeMax`. */
  removeExpired(now: number, sizeMax = VOTES_MAX): void {
    for (const [key, { dueMs, expiresMs }] of this.#votes) {
      if (expiresMs > now && this.#votes.size <= sizeMax) return;
      if (expiresMs > now) this.evicted++;
      this.#votes.delete(key);
      this.#forgottenMs = Math.max(this.#forgottenMs, dueMs);
    }
  }

  #add(key: string, { ticket, dueMs }: Vote, expiresMs: number): void {
    // Many at once, because a Map finds its first entry slowly after deletions.
    if (this.#votes.size >= VOTES_MAX) this.removeExpired(-Infinity, VOTES_MAX * 0.99);
    this.#votes.set(key, { ticket, dueMs, expiresMs });
  }

  /** Time at which this instance joined, by the wall clock as it is set now. */
  #joinedWallMs({ now, wallMs }: RunOnceEnv): number {
    const { joined } = this.#progress;
    if (joined === undefined) return Infinity;
    const stepMs = wallMs - joined.wallMs - (now - joined.now);
    return Math.floor(joined.wallMs + (Math.abs(stepMs) > CLOCK_SLACK_MS ? stepMs : 0));
  }
}

function encodeVote(key: string, vote: Vote): Uint8Array {
  const to = new ByteWriter(64);
  to.u8(VOTE_RECORD);
  to.text(key);
  writeVote(vote, to);
  return to.copy();
}

export const VOTE_RECORD = 32;
/** Two jobs a second for a day, in some 40 MB. */
export const VOTES_MAX = 200_000;
/** Clocks that differ by less count as equal. No process restarts and joins in this time. */
export const CLOCK_SLACK_MS = 20;
