/**
 * Locks, and jobs without named voters: a leader copies one record to at most five voters.
 *
 * This class routes messages, and keeps the rules of terms: a node adopts every higher term and
 * every newer record, votes once in a term, and ignores leaders of older terms. `Election` chooses
 * the leader, `Leader` grants, and `Calls` has the leases of this node.
 */
import { ANYONE, HearsayError, ROUNDING_MS, unreachable } from '../../core/index.ts';
import type { Peer, ResourceUsage, SendFailure } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/env.ts';
import type { Feature } from '../kit/feature.ts';
import { Calls, type JobRequest, type LockRequest } from './calls.ts';
import { Election, type LockBlocker, type Victory } from './voters/election.ts';
import { type LockEnv, type LockMembers, Timer } from './env.ts';
import { CALLERS_MAX, Leader } from './leader.ts';
import { LocalVoter, wholeMs } from './voters/local-voter.ts';
import type { Answer, Ask, Grant, LockMessage, Sync, Write } from './messages.ts';
import type { ProcessList } from './process-list.ts';
import { CALLS_MAX, hasSeat, isNewer, JOBS_MAX, LEASE_MS, NO_RECORD } from './record.ts';
import { SILENCE_MS, SYNCED_JOBS_MAX, TICK_MS, type Route } from './record.ts';

export class LockFeature implements Feature {
  readonly node: LocalVoter;
  readonly calls = new Calls();
  readonly #election: Election;
  /** Set while this node leads. */
  #leader: Leader | undefined;
  /** Nodes that the last handover named. */
  #inherited: readonly Route[] = [];
  /** A node that cannot vote is silent unless it has had a call lately. */
  #activeUntilMs = -Infinity;
  #isTicking = false;
  /** True if the last tick or message found a leader. */
  #isLed = false;
  #leaderlessSinceMs = 0;
  #wantsReport = false;
  #mayExit = false;
  #leaveByMs = Infinity;

  constructor(members: LockMembers) {
    this.node = new LocalVoter(members);
    this.#election = new Election(this.node);
  }

  /** Starts the quiet time. The node sends nothing before a call, a message or `start`. */
  setList(env: LockEnv, list: ProcessList): void {
    this.node.list = list;
    this.#checkStanding(env);
  }

  /** Finds or founds a leader now, so that jobs from now on can run. */
  start(env: LockEnv, list: ProcessList): void {
    this.setList(env, list);
    if (list.mayVote || list.isFixed !== true) this.#startTicks(env);
    this.#handleInbox(env);
  }

  /**
   * Waits for a lock, within the limits of `record.ts`. `lock-granted` or `lock-busy` follows.
   *
   * @throws UsageError NOT_PERMITTED
   */
  acquire(env: LockEnv, request: LockRequest): void {
    this.node.members.checkRole(request.name);
    this.calls.addLock(env.now, request);
    this.#handleCall(env, true);
  }

  /** Ends a call, whether it holds the lock or waits. */
  release(env: LockEnv, id: number): void {
    if (this.calls.remove('locks', id)) this.#handleCall(env, false);
  }

  /**
   * Looks for a leader, which must have begun before a job is due. Returns the time until then.
   *
   * @throws UsageError NOT_PERMITTED
   */
  prepareJob(env: LockEnv, key: string, dueMs: number): number {
    this.node.members.checkRole(key);
    if (!this.#isTicking) this.#handleCall(env, false);
    return Math.max(0, dueMs - env.wallMs);
  }

  /** Emits `lock-lost` for the leases that are over. Returns true while one may remain. */
  checkLeases(env: LockEnv): boolean {
    return this.calls.checkLeases(env, this.node.listedUntilMs) < Infinity;
  }

  /** Time until `lock-lost` for a call, unless its lease is renewed. */
  remainingMs(env: LockEnv, id: number): number {
    return Math.max(0, this.calls.abortMsOf(id, this.node.listedUntilMs) - env.now);
  }

  /**
   * Applies for a job. `lock-job-decided` follows, unless the call is withdrawn.
   *
   * @throws HearsayError NOT_PERMITTED or QUEUE_FULL
   */
  applyForJob(env: LockEnv, job: JobRequest): void {
    this.node.members.checkRole(job.key);
    if (this.calls.jobs.size >= JOBS_MAX) {
      const text = `runOnce: ${JOBS_MAX} jobs are undecided: await earlier ones`;
      throw new HearsayError('QUEUE_FULL', text);
    }
    this.calls.addJob(job);
    if (this.calls.jobs.size <= SYNCED_JOBS_MAX) this.#handleCall(env, true);
  }

  withdraw(env: LockEnv, id: number): void {
    if (this.calls.remove('jobs', id)) this.#handleCall(env, false);
  }

  /** Asks the leader for all locks, until `locks-reported` follows or `wanted` is false. */
  inquire(env: LockEnv, wanted = true): void {
    this.#wantsReport = wanted;
    if (wanted) this.#handleCall(env, false);
  }

  /** `idle`: this node takes no part at present. */
  get state(): 'idle' | 'blocked' | 'ready' {
    if (!this.#isTicking) return 'idle';
    return this.#isLed && !this.calls.isWithholding ? 'ready' : 'blocked';
  }

  get blockers(): readonly LockBlocker[] {
    return this.#election.blockers;
  }

  get isLeader(): boolean {
    return this.#leader !== undefined;
  }

  handleMessage(env: LockEnv, from: Peer, message: LockMessage): void {
    this.#checkStanding(env);
    const permitted = this.#permittedPart(env, from, message);
    if (permitted !== undefined) this.#handle(env, this.node.routeOf(from), permitted);
    if (this.node.mayVote) this.#startTicks(env);
    this.#handleInbox(env);
  }

  handleTimer(env: LockEnv, timer: number, arg: number): void {
    this.#checkStanding(env);
    if (timer === Timer.LockTick) this.#tick(env);
    else if (timer === Timer.LockAskAgain) this.#election.askAgain(env, arg);
    else this.#leader?.handleRetry(env);
    this.#handleInbox(env);
  }

  handleSendFailure(env: LockEnv, peer: Peer, token: number, why: SendFailure): void {
    if (why !== 'refused' || !this.#isTicking) return;
    this.#checkStanding(env);
    this.#lead(env, this.#election.handleRefusal(env, this.node.routeOf(peer).address, token));
    this.#handleInbox(env);
  }

  /** Gives up the seat of this node. The leader passes it on first, if another node can take it. */
  startHandOver(env: LockEnv): FeatureHandOver {
    const { node } = this;
    if (!node.isLeaving) {
      node.isLeaving = true;
      const isNeeded = node.hasLeader(env.now) || hasSeat(node.record, node.seat);
      this.#leaveByMs = env.now + (this.#isTicking && isNeeded ? SILENCE_MS : 0);
      this.#sendSync(env, true);
      this.#handleInbox(env);
    }
    const check = (current: LockEnv): void => {
      if (current.now >= this.#leaveByMs) this.#exit(current);
    };
    check(env);
    return { isDone: () => this.#mayExit, sendTo: check, undelivered: () => ({}) };
  }

  resourceUsage(): readonly ResourceUsage[] {
    if (!this.#isTicking) return [];
    return [
      { what: 'calls of locks', count: this.calls.locks.size, countMax: CALLS_MAX },
      { what: 'jobs without voters', count: this.calls.jobs.size, countMax: JOBS_MAX },
      { what: 'callers of locks', count: this.#leader?.callers.size ?? 0, countMax: CALLERS_MAX },
    ];
  }

  #handleCall(env: LockEnv, isUrgent: boolean): void {
    this.#checkStanding(env);
    this.#activeUntilMs = env.now + LEASE_MS;
    if (this.#isTicking) this.#sendSync(env, isUrgent);
    else this.#startTicks(env);
    this.#handleInbox(env);
  }

  #checkStanding(env: LockEnv): void {
    const { listedUntilMs } = this.node;
    if (!this.node.checkStanding(env)) return;
    this.calls.checkLeases(env, listedUntilMs);
    this.#leader = undefined;
    this.#election.withdraw();
  }

  #startTicks(env: LockEnv): void {
    if (this.#isTicking) return;
    this.#isTicking = true;
    this.#leaderlessSinceMs = env.now;
    this.#activeUntilMs = env.now + LEASE_MS;
    this.#tick(env);
  }

  #tick(env: LockEnv): void {
    const { node, calls } = this;
    const { now } = env;
    // A sibling or an entry that has expired can become a voter at any time.
    const needsCalls = !node.mayVote && node.list.isFixed === true;
    if (calls.size > 0 || this.#wantsReport) this.#activeUntilMs = now + LEASE_MS;
    this.#isTicking = !needsCalls || now < this.#activeUntilMs;
    if (!this.#isTicking) return;
    const untilAbortMs = calls.checkLeases(env, node.listedUntilMs) - now + ROUNDING_MS;
    env.after(Math.min(TICK_MS * (0.8 + 0.4 * env.random.float()), untilAbortMs), Timer.LockTick);
    if (this.#leader && now - this.#leader.committedMs > SILENCE_MS) this.#leader = undefined;
    this.#sendSync(env, false);
    if (this.#leader !== undefined) return this.#leader.handleTick(env);
    if (node.hasLeader(now)) return;
    if (this.#isLed) this.#leaderlessSinceMs = now;
    this.#isLed = false;
    this.#election.poll(env);
    const isLong = now - this.#leaderlessSinceMs >= SILENCE_MS;
    if (isLong && calls.size > 0) env.emit({ type: 'locks-blocked' });
  }

  #handleInbox(env: LockEnv): void {
    const { node } = this;
    for (let message = node.inbox.shift(); message !== undefined; message = node.inbox.shift()) {
      this.#handle(env, node.routeOf(env.self), message);
    }
  }

  /** A node whose role covers only some locks neither votes, leads nor passes a record on. */
  #permittedPart(env: LockEnv, from: Peer, message: LockMessage): LockMessage | undefined {
    const { members } = this.node;
    if (members.permits(env, from, '*')) return message;
    // The role of a node is unknown until it is a member.
    if (members.nameOf(members.book.nodeIdOf(from)) === undefined) return undefined;
    const term = Math.min(message.term, this.node.term);
    if (message.type === 'lock-inquiry') return { ...message, term };
    if (message.type === 'lock-ack') return undefined;
    if (message.type === 'lock-ask' && !message.isVote) {
      return { ...message, term, record: NO_RECORD };
    }
    if (message.type === 'lock-answer') {
      const powers = { mayVote: false, seat: ANYONE, leader: undefined, record: NO_RECORD };
      return { ...message, term, ...powers };
    }
    if (message.type === 'lock-sync') {
      const mayCall = message.calls.every(({ name }) => members.permits(env, from, name));
      const mayApply = message.jobs.every(({ key }) => members.permits(env, from, key));
      if (mayCall && mayApply) return { ...message, term, mayVote: false };
    }
    members.reject(env, from);
    return undefined;
  }

  #handle(env: LockEnv, from: Route, message: LockMessage): void {
    const { node } = this;
    const isStale = message.term < node.term;
    if (message.term > node.term) {
      node.term = message.term;
      node.votedFor = ANYONE;
      this.#leader = undefined;
      this.#election.withdraw();
    }
    if ('record' in message && isNewer(message.record, node.record)) {
      node.record = message.record;
      this.#election.withdraw();
    }
    switch (message.type) {
      case 'lock-ask':
        return this.#sendAnswer(env, from, message, isStale);
      case 'lock-answer':
        return this.#handleAnswer(env, from, message);
      case 'lock-write':
        return this.#handleWrite(env, from, message, isStale);
      case 'lock-ack':
        if (isStale || this.#leader === undefined) return;
        if (!this.#leader.handleAck(env, from, message)) this.#leader = undefined;
        return;
      case 'lock-sync':
        return this.#leader?.handleSync(env, from, message);
      case 'lock-grant':
        return isStale ? undefined : this.#handleGrant(env, from, message);
      case 'lock-handover':
        if (isStale || !hasSeat(node.record, node.seat)) return;
        this.#inherited = message.callers;
        return this.#election.askForVotes(env, 'election');
      case 'lock-inquiry': {
        const locks = this.#leader?.report(env.now);
        return locks && node.send(env, from, { type: 'lock-report', term: node.term, locks });
      }
      case 'lock-report':
        if (isStale) return;
        if (this.#wantsReport) env.emit({ type: 'locks-reported', locks: message.locks });
        this.#wantsReport = false;
        return this.#follow(env, from);
      default:
        return unreachable(message);
    }
  }

  #sendAnswer(env: LockEnv, to: Route, ask: Ask, isStale: boolean): void {
    const { node } = this;
    const hasLeader = this.#leader !== undefined || node.hasLeader(env.now);
    if (ask.isVote && !isStale && node.votedFor === ANYONE) {
      node.votedFor = to.nodeId;
      // A poll of this node would end in a higher term, and depose the winner at once.
      this.#election.stop();
    }
    node.send(env, to, {
      type: 'lock-answer',
      term: node.term,
      round: ask.round,
      yes: ask.isVote ? !isStale && node.votedFor === to.nodeId : !hasLeader,
      holds: hasLeader || this.calls.holds(env.now),
      mayVote: node.mayVote && !node.isLeaving,
      quietMs: wholeMs(env.now - Math.max(node.heardMs, node.seatedMs)),
      listHash: node.listHash,
      seat: node.seat,
      wallMs: wholeMs(env.wallMs),
      leader: hasLeader ? node.leader : undefined,
      record: node.record,
    });
  }

  #handleAnswer(env: LockEnv, from: Route, answer: Answer): void {
    const { node } = this;
    const { leader } = answer;
    const isNews = leader !== undefined && leader.nodeId !== node.leader?.nodeId;
    if (isNews && answer.term === node.term && !node.hasLeader(env.now)) {
      node.leader = leader;
      this.#sendSync(env, true);
    }
    this.#lead(env, this.#election.handleAnswer(env, from, answer));
  }

  #handleWrite(env: LockEnv, from: Route, write: Write, isStale: boolean): void {
    const { node } = this;
    if (!isStale) this.#follow(env, from);
    const { term, seat } = node;
    const version = isStale ? 0 : write.record.version;
    node.send(env, from, { type: 'lock-ack', term, version, seat, wallMs: wholeMs(env.wallMs) });
  }

  #handleGrant(env: LockEnv, from: Route, grant: Grant): void {
    this.#follow(env, from);
    const hadBacklog = this.calls.jobs.size > SYNCED_JOBS_MAX;
    this.calls.applyGrant(env, grant, this.node.listedUntilMs);
    if (hadBacklog && grant.results.length > 0) this.#sendSync(env, true);
    if (grant.mayExit) this.#exit(env);
  }

  #follow(env: LockEnv, leader: Route): void {
    const { node } = this;
    const isNews = leader.nodeId !== node.leader?.nodeId || !node.hasLeader(env.now);
    node.leader = leader;
    node.heardMs = env.now;
    this.#election.stop();
    if (!this.#isLed) env.emit({ type: 'lock-leader-found' });
    this.#isLed = true;
    if (isNews && this.#isTicking) this.#sendSync(env, true);
  }

  #lead(env: LockEnv, victory: Victory | undefined): void {
    if (victory === undefined) return;
    const { node } = this;
    this.#leader = new Leader(node, victory.record, env.now);
    env.emit({ type: 'lock-leader-elected', term: node.term, isFounding: victory.isFounding });
    this.#follow(env, node.routeOf(env.self));
    this.#sendSync(env, true);
    this.#leader.start(env, this.#inherited);
    this.#inherited = [];
  }

  #sendSync(env: LockEnv, isUrgent: boolean): void {
    const { node } = this;
    const { leader, term, seat, mayVote, isLeaving } = node;
    if (leader === undefined) return;
    const sync: Sync = {
      type: 'lock-sync',
      term,
      ...this.calls.forSync(env.now, node.listedUntilMs),
      seat,
      uptimeMs: wholeMs(env.now - node.seatedMs),
      mayVote,
      isLeaving,
      isUrgent: isUrgent || isLeaving,
    };
    node.send(env, leader, sync);
    if (this.#wantsReport) node.send(env, leader, { type: 'lock-inquiry', term });
  }

  #exit(env: LockEnv): void {
    this.#mayExit = true;
    this.calls.giveUpJobs(env);
  }
}
