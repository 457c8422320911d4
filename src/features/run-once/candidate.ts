/**
 * One call of `runOnce`: collects the replies of voters and decides which to ask for a vote.
 *
 * It asks for votes only if a majority can give them (Raft's pre-vote). Otherwise a node in the
 * smaller part of a partition would use up votes that the others may need.
 *
 * After the decision it settles the vote: it gives its own votes and the unused ones to the winner.
 * Otherwise the failure of one voter could hide the majority, from later calls or from the winner.
 */
import { coverageMark, type NodeId } from '../../core/index.ts';
import type { RunOnceResult } from './env.ts';
import type { Ticket, Vote, VoteReply } from './messages.ts';
import { CLOCK_SLACK_MS } from './voter.ts';

export interface JobSpec {
  /** Unique among the jobs of this instance. */
  readonly id: number;
  readonly key: string;
  /** Whole ms since 1970. */
  readonly dueMs: number;
  /** Sorted names, each once. */
  readonly voters: readonly string[];
  /** Counted from the call, or from the due time if that is later. */
  readonly timeoutMs: number;
}

/** The latest reply of a voter. Times are by the steady clock of this node. */
export interface VoterReport {
  readonly name: string;
  readonly nodeId: NodeId;
  readonly vote: Vote | undefined;
  readonly abstains: boolean;
  /** Time until the job is due by its clock; negative after that. */
  readonly earlyMs: number;
  /** Lower bound of the time at which the job was due by its clock. */
  readonly dueAt: number;
  /** Upper bound of the time at which it joined. */
  readonly joinedAt: number;
  readonly sentMs: number;
}

export class Candidate {
  readonly job: JobSpec;
  readonly ticket: Ticket;
  readonly deadlineMs: number;
  /** Its own ticket, until it concedes. */
  voteFor: Ticket;
  rounds = 0;
  nextRoundMs = Infinity;
  /** Voters that were asked for their vote in this round. */
  readonly asked = new Set<string>();
  /** True once it has asked for a vote. Until then no voter can have voted for it. */
  hasAsked = false;
  readonly #reports = new Map<string, VoterReport>();
  readonly #majority: number;
  #splitRounds = 0;
  /** The round in which it has learnt of the decision. */
  #decidedRound: number | undefined;

  constructor(job: JobSpec, ticket: Ticket, deadlineMs: number) {
    this.job = job;
    this.ticket = ticket;
    this.voteFor = ticket;
    this.deadlineMs = deadlineMs;
    this.#majority = Math.floor(job.voters.length / 2) + 1;
  }

  applyReply(name: string, nodeId: NodeId, reply: VoteReply, now: number): void {
    const { vote, abstains, sentMs, wallMs, uptimeMs } = reply;
    const known = this.#reports.get(name);
    if (!this.job.voters.includes(name) || sentMs < (known?.sentMs ?? 0)) return;
    const earlyMs = this.job.dueMs - wallMs;
    const times = { earlyMs, dueAt: sentMs + earlyMs, joinedAt: now - uptimeMs, sentMs };
    // A vote stays valid if its voter restarts and forgets it.
    this.#reports.set(name, { name, nodeId, vote: vote ?? known?.vote, abstains, ...times });
  }

  /** The vote that a majority has cast. */
  get winner(): Vote | undefined {
    const votes = this.#votes;
    return votes.find(
      ({ ticket }) => votes.filter((vote) => vote.ticket === ticket).length >= this.#majority,
    );
  }

  /** Undefined while more replies can change it. */
  get result(): RunOnceResult | undefined {
    const ticket = this.winner?.ticket;
    if (ticket === this.ticket) return this.voteFor === ticket ? 'ran' : undefined;
    if (ticket !== undefined) return 'elsewhere';
    const { voters } = this.job;
    const lost = [...this.#reports.values()].filter(({ abstains, vote }) => abstains && !vote);
    return voters.length - lost.length < this.#majority ? 'no-majority' : undefined;
  }

  /** Voters to contact in a round: after the decision, those that may yet vote for the winner. */
  get openVoters(): readonly string[] {
    if (this.#decidedRound === undefined) return this.job.voters;
    return this.job.voters.filter((name) => {
      const report = this.#reports.get(name);
      return report?.abstains !== true && report?.vote?.ticket !== this.voteFor;
    });
  }

  /** Length of this round in turns. It doubles after the decision, because no caller waits. */
  get roundTurns(): number {
    if (this.#decidedRound === undefined) return Math.min(this.rounds, ROUND_TURNS_MAX);
    return 1 << Math.min(this.rounds - this.#decidedRound, DOUBLINGS_MAX);
  }

  /** The state of each voter, for the log. */
  voterStates(isKnown: (name: string) => boolean): string[] {
    const eligible = this.#eligible();
    return this.job.voters.map((name) => {
      const report = this.#reports.get(name);
      if (report === undefined)
        return `${name} ${isKnown(name) ? 'has not replied yet' : 'is not a known member'}`;
      if (report.vote?.ticket === this.ticket) return `${name} voted for this node`;
      if (report.vote !== undefined) return `${name} voted for another call`;
      if (report.earlyMs > 0) return `${name} has a clock that is running behind`;
      const isLate = report.abstains || (eligible.length > 0 && !eligible.includes(report));
      return `${name} ${isLate ? 'started after the job was due' : 'is eligible to vote'}`;
    });
  }

  /** Voters to ask for their vote now. */
  votersToAsk(): VoterReport[] {
    const hasConceded = this.voteFor !== this.ticket;
    const open = this.#eligible().filter(
      ({ vote }) => vote === undefined || (hasConceded && vote.ticket === this.ticket),
    );
    const cast = this.#votes.filter(({ ticket }) => ticket === this.voteFor).length;
    if (!hasConceded && cast + open.length < this.#majority) return [];
    return open.filter(({ name }) => !this.asked.has(name));
  }

  /** Concedes to the lowest ticket if the vote has been split for some rounds. */
  startRound(): void {
    this.rounds++;
    this.asked.clear();
    if (this.#decidedRound !== undefined) return;
    const tickets = this.#votes.map(({ ticket }) => ticket).sort();
    if (this.voteFor !== this.ticket || tickets.indexOf(this.ticket) <= 0) return;
    coverageMark('vote-split');
    if (++this.#splitRounds >= SPLIT_ROUNDS) this.voteFor = tickets[0]!;
  }

  /** Asks for votes for the winner from now on. */
  startSettling(winner: Ticket): void {
    this.#decidedRound = this.rounds;
    if (winner !== this.voteFor) this.asked.clear();
    this.voteFor = winner;
  }

  get #votes(): Vote[] {
    return [...this.#reports.values()].flatMap(({ vote }) => vote ?? []);
  }

  /**
   * Voters that joined before the job was due by the clocks of a majority. A voter cannot judge
   * that alone, because its clock may have been set back when it restarted.
   */
  #eligible(): VoterReport[] {
    const reports = [...this.#reports.values()].filter(({ earlyMs }) => earlyMs <= 0);
    const latestFirst = reports.map(({ dueAt }) => dueAt).sort((a, b) => b - a);
    const dueAt = latestFirst[this.#majority - 1] ?? -Infinity;
    return reports.filter(
      ({ abstains, joinedAt }) => !abstains && joinedAt < dueAt + CLOCK_SLACK_MS,
    );
  }
}

/** Leaves time for lost packets, because the rival may have crashed. */
const SPLIT_ROUNDS = 4;
/** Rounds take longer each time, up to twice this number of turns. */
const ROUND_TURNS_MAX = 5;
/** With the preset `lan`, the longest round takes about a minute. */
const DOUBLINGS_MAX = 10;
