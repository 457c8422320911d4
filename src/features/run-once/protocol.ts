/**
 * Voting: a majority of named voters chooses the one call of `runOnce` that runs a job.
 *
 * `Voter` casts and remembers the votes of this node. Each call is a `Candidate`. Candidates begin
 * in turns, so that votes are rarely split. The member list only orders the turns.
 */
import type { MemberInfo } from '../../membership/members/member-info.ts';
import { Rendezvous } from '../../membership/members/rendezvous.ts';
import { coverageMark, HearsayError, UsageError, nodeId } from '../../core/index.ts';
import type { LogRecord, Peer, ResourceUsage } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/contract/env.ts';
import { type RunOnceEnv, type JobOutcome, Timer } from './env.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import { VOTE_MS } from './messages.ts';
import type { Ticket, VoteMessage, VoteReply, VoteRequest } from './messages.ts';
import type { Channels, Use } from '../channel/protocol.ts';
import type { Feature } from '../kit/feature.ts';
import { Candidate, type JobSpec } from './candidate.ts';
import { Voter, VOTES_MAX } from './voter.ts';
import { acceptsSender, isPermitted } from '../../membership/node-identity.ts';

/** The protocol behind `runOnce`. */
export class RunOnceFeature implements Feature {
  readonly voter: Voter;
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #byId = new Map<number, Candidate>();
  readonly #byTicket = new Map<Ticket, Candidate>();
  /** The candidates whose callers wait. The others settle their votes. */
  readonly #undecided = new Set<Candidate>();
  #list: VoterList | undefined;
  #strangers = 0;

  constructor(view: FeatureView, channels: Channels) {
    this.#view = view;
    this.#channels = channels;
    this.voter = new Voter(view.progress);
  }

  /**
   * Applies for a job within the limits of `messages.ts`. The event `job-decided` follows.
   *
   * @throws HearsayError NOT_PERMITTED, JOB_TOO_OLD, BAD_OPTION or QUEUE_FULL
   */
  apply(env: RunOnceEnv, job: JobSpec): void {
    const waitMs = Math.max(0, job.dueMs - env.wallMs);
    this.#view.self.signer?.checkRole('jobs', job.key);
    checkDueTime(job, env.wallMs);
    if (this.#undecided.size >= CANDIDATES_MAX) {
      const text = `runOnce: ${CANDIDATES_MAX} jobs are already pending: wait for some to finish`;
      throw new HearsayError('QUEUE_FULL', text);
    }
    const startMs = waitMs + this.#turnOf(env, job) * this.#startTurnMs(job);
    const ticket = nodeId(env.random.u32(), env.random.u32());
    const candidate = new Candidate(job, ticket, env.now + waitMs + job.timeoutMs);
    this.#undecided.add(candidate);
    this.#list ??= new VoterList(job.voters, this.#membersToCompare(env));
    if (!this.#list.equals(job.voters)) {
      const outcome = { member: this.#view.self.name, voters: this.#list.names };
      return this.#end(env, candidate, { result: 'voters-differ', ...outcome });
    }
    this.#byId.set(job.id, candidate);
    this.#byTicket.set(ticket, candidate);
    if (startMs === 0) this.#startRound(env, candidate);
    else this.#scheduleRound(env, candidate, startMs);
  }

  handleMessage(env: RunOnceEnv, from: Peer, message: VoteMessage): void {
    const { roster } = this.#view;
    const sender = roster.info(roster.slotOfPeer(from));
    if (sender === undefined) this.#strangers++;
    else if (message.type === 'vote-reply') this.#handleReply(env, sender, message);
    else if (acceptsSender(env, this.#view, sender, 'jobs', message.key))
      this.#channels.post(env, from, this.#replyTo(env, message), 'frequent');
  }

  handleTimer(env: RunOnceEnv, _timer: number, id: number): void {
    const candidate = this.#byId.get(id);
    if (candidate === undefined || env.now + 1 < candidate.nextRoundMs) return;
    if (this.#isSettled(candidate)) this.#remove(candidate);
    else if (env.now + 1 < candidate.deadlineMs) this.#startRound(env, candidate);
    else this.#giveUp(env, candidate);
  }

  /** Leaves undecided jobs to other members, unless votes for this node are on their way. */
  startHandOver(env: RunOnceEnv): FeatureHandOver {
    const withdraw = (current: RunOnceEnv): void => {
      for (const candidate of this.#undecided) {
        if (candidate.asked.size > 0) continue;
        coverageMark('job-withdrawn');
        this.#end(current, candidate, { result: 'no-majority', states: ['this node is leaving'] });
      }
    };
    withdraw(env);
    return { isDone: () => this.#undecided.size === 0, sendTo: withdraw, undelivered: () => ({}) };
  }

  removeExpired({ now }: RunOnceEnv): void {
    this.voter.removeExpired(now);
  }

  restore(env: RunOnceEnv, records: readonly LogRecord[]): void {
    this.voter.restore(env, records as readonly Uint8Array[]);
  }

  snapshot(): Iterable<LogRecord> {
    return this.voter.snapshot();
  }

  resourceUsage(): readonly ResourceUsage[] {
    return [
      { what: 'undecided jobs', count: this.#undecided.size, countMax: CANDIDATES_MAX },
      { what: 'decided jobs', count: this.#settlingCount, countMax: CANDIDATES_MAX },
      { what: 'votes', count: this.voter.size, countMax: VOTES_MAX },
    ];
  }

  rejectionCounts(): Readonly<Record<string, number>> {
    return { oldVotes: this.voter.evicted, votesOfNonMembers: this.#strangers };
  }

  #startRound(env: RunOnceEnv, candidate: Candidate): void {
    candidate.startRound();
    // Members that are unreachable never reply.
    if (candidate.rounds > COMPARE_ROUNDS) this.#list?.unchecked.clear();
    const turns = candidate.roundTurns * (1 + env.random.float());
    candidate.nextRoundMs = Infinity;
    this.#scheduleRound(env, candidate, turns * this.#turnMs);
    for (const name of new Set([...candidate.openVoters, ...(this.#list?.unchecked ?? [])])) {
      const info = this.#infoOf(name);
      if (info !== undefined) this.#sendRequest(env, candidate, info, undefined);
    }
  }

  #scheduleRound(env: RunOnceEnv, candidate: Candidate, delayMs: number): void {
    const atMs = Math.max(env.now, Math.min(env.now + delayMs, candidate.deadlineMs));
    if (atMs >= candidate.nextRoundMs) return;
    candidate.nextRoundMs = atMs;
    env.after(atMs - env.now, Timer.VoteRound, candidate.job.id);
  }

  #sendRequest(env: RunOnceEnv, by: Candidate, to: MemberInfo, voteFor: Ticket | undefined): void {
    const { key, dueMs, voters } = by.job;
    const request: VoteRequest = {
      type: 'vote-request',
      ticket: by.ticket,
      voteFor,
      key,
      dueMs,
      voters,
      isNewList: this.#list?.isNew ?? true,
      sentMs: Math.floor(env.now),
    };
    if (to.name === this.#view.self.name) this.#handleReply(env, to, this.#replyTo(env, request));
    else this.#channels.post(env, to.peer, request, this.#useOf(by, to));
  }

  #useOf(by: Candidate, to: MemberInfo): Use {
    if (!by.job.voters.includes(to.name)) return 'rare';
    if (by.rounds <= 1) return 'frequent';
    return by.rounds >= OVERDUE_ROUNDS && this.#undecided.has(by) ? 'overdue' : 'rare';
  }

  #replyTo(env: RunOnceEnv, request: VoteRequest): VoteReply {
    if (!this.#list?.conflictsWith(request)) return this.voter.handleRequest(env, request);
    const reply = this.voter.handleRequest(env, { ...request, voteFor: undefined });
    return { ...reply, voters: this.#list.names };
  }

  #handleReply(env: RunOnceEnv, from: MemberInfo, reply: VoteReply): void {
    const candidate = this.#byTicket.get(reply.ticket);
    if (candidate === undefined) return;
    if (reply.voters.length > 0) {
      // The list of a member that may not run the job cannot cause a second run.
      const { key, voters } = candidate.job;
      if (!voters.includes(from.name) && !isPermitted(this.#view, from.name, 'jobs', key))
        this.#list?.unchecked.delete(from.name);
      else if (this.#undecided.has(candidate)) this.#refuseList(env, from.name, reply.voters);
      return;
    }
    this.#list?.unchecked.delete(from.name);
    candidate.applyReply(from.name, from.nodeId, reply, env.now);
    const { job } = candidate;
    const result = this.#undecided.has(candidate) ? candidate.result : undefined;
    if (result === 'no-majority') return this.#giveUp(env, candidate);
    if (result !== undefined) this.#decide(env, candidate, result);
    if (this.#isSettled(candidate)) return this.#remove(candidate);
    // The clock of this voter is behind: asks again when the job is due there.
    if (reply.wallMs < job.dueMs) this.#scheduleRound(env, candidate, job.dueMs - reply.wallMs + 1);
    if (this.#list?.isNew !== true) this.#requestVotes(env, candidate);
  }

  #requestVotes(env: RunOnceEnv, candidate: Candidate): void {
    const voters = candidate.votersToAsk();
    for (const { name } of voters) candidate.asked.add(name);
    candidate.hasAsked ||= voters.length > 0;
    for (const { name, nodeId: checkedId } of voters) {
      const info = this.#infoOf(name);
      if (info?.nodeId === checkedId) this.#sendRequest(env, candidate, info, candidate.voteFor);
    }
  }

  #decide(env: RunOnceEnv, candidate: Candidate, result: 'ran' | 'elsewhere'): void {
    const { dueMs, ticket } = candidate.winner!;
    if (this.#list !== undefined) this.#list.hasDecided = true;
    candidate.startSettling(ticket);
    this.#report(env, candidate, { result, dueMs });
  }

  /** True if a decided call can add no vote to the majority, or there is no room to go on. */
  #isSettled(candidate: Candidate): boolean {
    if (this.#undecided.has(candidate)) return false;
    if (!candidate.hasAsked || this.#settlingCount > CANDIDATES_MAX) return true;
    const { roster } = this.#view;
    return !candidate.openVoters.some((name) => roster.isLive(roster.slot(name)));
  }

  /** Gives the own list up, so that the members with the other one can go on. */
  #refuseList(env: RunOnceEnv, member: string, voters: readonly string[]): void {
    coverageMark('voters-differ');
    this.#list = undefined;
    for (const candidate of this.#byId.values()) {
      this.#end(env, candidate, { result: 'voters-differ', member, voters });
    }
  }

  #giveUp(env: RunOnceEnv, candidate: Candidate): void {
    if (!this.#undecided.has(candidate)) return this.#remove(candidate);
    coverageMark('no-majority');
    const states = candidate.voterStates((name) => this.#infoOf(name) !== undefined);
    this.#end(env, candidate, { result: 'no-majority', states });
    if (this.#undecided.size === 0 && this.#list?.hasDecided === false) this.#list = undefined;
  }

  #end(env: RunOnceEnv, candidate: Candidate, outcome: JobOutcome): void {
    this.#remove(candidate);
    this.#report(env, candidate, outcome);
  }

  /** Tells the caller, unless it has its result. */
  #report(env: RunOnceEnv, candidate: Candidate, outcome: JobOutcome): void {
    if (!this.#undecided.delete(candidate)) return;
    env.emit({ type: 'job-decided', id: candidate.job.id, outcome });
  }

  #remove({ job, ticket }: Candidate): void {
    this.#byId.delete(job.id);
    this.#byTicket.delete(ticket);
  }

  /** Alive voters come first, in an order that differs for each key. Other members follow. */
  #turnOf(env: RunOnceEnv, { key, voters }: JobSpec): number {
    const { roster, self } = this.#view;
    const alive = voters
      .flatMap((name) => this.#infoOf(name) ?? [])
      .filter(({ name }) => roster.status(roster.slot(name)) === 'alive');
    const rank = new Rendezvous('', alive).ranked(key).findIndex(({ name }) => name === self.name);
    return rank >= 0 ? rank : alive.length + env.random.float() * OTHER_TURNS;
  }

  /** A short timeout has shorter turns, so that the last one leaves half of it for the vote. */
  #startTurnMs({ timeoutMs, voters }: JobSpec): number {
    return Math.min(this.#turnMs, timeoutMs / 2 / (voters.length + OTHER_TURNS));
  }

  #membersToCompare(env: RunOnceEnv): string[] {
    const { roster, selfSlot } = this.#view;
    return roster
      .pickSome(COMPARED_MAX, env.random, selfSlot)
      .map((slot) => roster.info(slot)!.name);
  }

  /** Also returns a dead member, because it may only be cut off from other nodes. */
  #infoOf(name: string): MemberInfo | undefined {
    const { roster } = this.#view;
    return roster.info(roster.slot(name));
  }

  get #settlingCount(): number {
    return this.#byId.size - this.#undecided.size;
  }

  /** Time for two round trips and a write to disk: 50 ms with the preset `lan`. */
  get #turnMs(): number {
    return this.#view.config.probeTimeoutMs / 10;
  }
}

function checkDueTime({ key, dueMs }: JobSpec, wallMs: number): void {
  if (Math.abs(dueMs - wallMs) <= VOTE_MS) return;
  const advice = 'pass `due` as a Date or in ms since 1970, close to `cluster.wallMs`';
  throw dueMs < wallMs
    ? new UsageError('JOB_TOO_OLD', `runOnce: "${key}" was due over 24 hours ago: ${advice}`)
    : new UsageError('BAD_OPTION', `runOnce: "${key}" is due over 24 hours from now: ${advice}`);
}

/** Their requests of one round fit the receive buffer of a voter. */
const CANDIDATES_MAX = 1024;
/** Members that are not voters spread their start over this number of turns. */
const OTHER_TURNS = 2;
/** Members that a new list is compared with, and rounds in which they may reply. */
const COMPARED_MAX = 64;
const COMPARE_ROUNDS = 3;
/** About a second with the preset `lan`. From then on a broken link is likelier than loss. */
const OVERDUE_ROUNDS = 6;

/**
 * The list of voters that this node uses. Majorities of different lists need not overlap, so a new
 * list is first compared with those of other members, voters or not.
 */
class VoterList {
  readonly names: readonly string[];
  /** Members that have not replied yet. */
  readonly unchecked: Set<string>;

  /** True once its voters have decided a job. Until then it may be a typing error. */
  hasDecided = false;

  constructor(names: readonly string[], members: Iterable<string>) {
    this.names = names;
    this.unchecked = new Set(members);
  }

  get isNew(): boolean {
    return this.unchecked.size > 0;
  }

  equals(names: readonly string[]): boolean {
    return names.length === this.names.length && names.every((name, i) => name === this.names[i]);
  }

  /** A new list does not hinder one that is in use, so one wrong node cannot stop all jobs. */
  conflictsWith({ voters, isNewList }: VoteRequest): boolean {
    return !this.equals(voters) && (isNewList || !this.isNew);
  }
}
