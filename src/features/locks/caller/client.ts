/** Brings the calls of this node to its leader, and keeps them there. */
import { Alarm } from '../../../core/index.ts';
import { BURST_MS } from '../../channel/turn.ts';
import { type LockEnv, Timer } from '../contract/env.ts';
import { LEASE_MS, SILENCE_MS, TICK_MS, wholeMs } from '../contract/limits.ts';
import type { LocalNode } from '../node/local-node.ts';
import type { Notice, Reply, Route } from '../contract/messages.ts';
import { Calls, type JobRequest, type LockRequest } from './calls.ts';
import { Session } from './session.ts';

export class Client {
  readonly calls = new Calls();
  /** True until `locks-reported`. */
  wantsList = false;
  inquiredMs = -Infinity;
  /** True if a request should leave in this handler, and not at the end of the turn. */
  isUrgent = false;
  readonly turnEnd = new Alarm(Timer.LockTurn);
  readonly #node: LocalNode;
  #session: Session | undefined;
  #sessions = 0;
  #loopUntilMs = -Infinity;
  /** Until then the ledger may have claims of this node, which a new leader must hear about. */
  #claimedUntilMs = -Infinity;
  /** Time of the first request that said that this node leaves. */
  #goodbyeMs = Infinity;
  /** The last release of a long lease, until a write has followed it or its claim has expired. */
  #longRelease: { readonly atMs: number; readonly untilMs: number } | undefined;

  constructor(node: LocalNode) {
    this.#node = node;
  }

  /** The session with the present leader, if there is one. */
  get session(): Session | undefined {
    const session = this.#sessionOfTerm;
    return session?.terms.leader.nodeId === this.#node.leader?.nodeId ? session : undefined;
  }

  /** Takes all changes, because a late message can name another leader for a moment. */
  get #sessionOfTerm(): Session | undefined {
    return this.#session?.terms.term === this.#node.term ? this.#session : undefined;
  }

  isActive(now: number): boolean {
    return this.mayHaveClaims(now) || this.wantsList;
  }

  mayHaveClaims(now: number): boolean {
    return this.calls.size > 0 || now < this.#claimedUntilMs || this.isReleasing(now);
  }

  /** True if others would wait for a long lease, unless this node reaches a leader. */
  isReleasing(now: number): boolean {
    return now < (this.#longRelease?.untilMs ?? -Infinity);
  }

  /** Time until which this node has a leader, unless it hears more. That leader must also write. */
  get servedUntilMs(): number {
    const { repliedMs = -Infinity, coveredMs = -Infinity } = this.session ?? {};
    const { lag } = this.#node;
    const lateMs = lag.restMs(repliedMs) + lag.ms(repliedMs);
    return Math.min(repliedMs + 1.25 * TICK_MS, coveredMs + STARVED_MS) + lateMs;
  }

  isServed(now: number): boolean {
    return now < this.servedUntilMs;
  }

  /** A process has probably crashed. */
  handleFailure(nodeId: string): void {
    if (this.#session?.terms.leader.nodeId === nodeId) this.#session.repliedMs = -Infinity;
  }

  acquire(env: LockEnv, request: LockRequest): void {
    const lock = this.calls.addLock(env.now, request);
    this.#sessionOfTerm?.ask(lock, env.now);
    if (this.turnEnd.isSet) this.#loopUntilMs = env.now + BURST_MS;
    this.touch(env);
  }

  applyForJob(env: LockEnv, { id: call, key, dueMs }: JobRequest): void {
    const job = { type: 'job', call, key, dueMs } as const;
    this.calls.jobs.set(call, job);
    this.#sessionOfTerm?.exchange.push(job);
    this.touch(env);
  }

  /**
   * The first release of a turn leaves at once, because the program may block or exit next. In a
   * loop of locks it waits for the next call, which saves a third of all messages.
   */
  release(env: LockEnv, call: number): void {
    const { token = 0, leaseMs = 0 } = this.calls.locks.get(call) ?? {};
    if (!this.calls.remove(call)) return;
    if (token > 0 && leaseMs > LEASE_MS) {
      const untilMs = Math.max(env.now + leaseMs, this.#longRelease?.untilMs ?? 0);
      this.#longRelease = { atMs: wholeMs(env.now), untilMs };
    }
    this.#sessionOfTerm?.exchange.push({ type: 'release', call });
    this.isUrgent = !this.turnEnd.isSet && env.now >= this.#loopUntilMs;
    this.touch(env);
  }

  inquire(env: LockEnv): void {
    this.wantsList = true;
    this.inquiredMs = env.now;
    this.#sessionOfTerm?.exchange.push({ type: 'list' });
    this.turnEnd.set(env, 0);
  }

  /** Keeps this node in touch with a leader for some seconds. */
  touch(env: LockEnv): void {
    this.#claimedUntilMs = env.now + CLAIMED_MS;
    this.turnEnd.set(env, 0);
  }

  /** Only a write ends a claim. After an outage, the next leader waits for this node's report. */
  keepClaims(now: number): void {
    if (now < this.#claimedUntilMs && !this.isServed(now))
      this.#claimedUntilMs = Math.max(this.#claimedUntilMs, now + 2 * STARVED_MS);
  }

  /** Sends the request that is due. @param leaseMsMax the longest lease that is safe here */
  advance(env: LockEnv, isTick: boolean, leaseMsMax: number): void {
    const { now } = env;
    const { leader, isLeaving } = this.#node;
    const { isUrgent } = this;
    this.isUrgent = false;
    if (leader === undefined || !this.isActive(now)) return;
    const known = this.session;
    const session = known ?? this.#open(leader, leaseMsMax, now);
    if (!isTick && !session.exchange.isDue) return;
    if (!isTick && !isUrgent && session === known) return this.turnEnd.set(env, 0);
    if (isLeaving) this.#goodbyeMs = Math.min(this.#goodbyeMs, wholeMs(now));
    this.#node.send(env, leader, session.request(now, isTick, isLeaving));
  }

  handleReply(env: LockEnv, from: Route, reply: Reply): void {
    const { session } = this;
    if (session?.terms.number !== reply.session || session.terms.leader.nodeId !== from.nodeId)
      return;
    const node = this.#node;
    if (session.takeRenewal(reply))
      node.noteLag(env, from, node.lag.latenessOf(from.nodeId, env.now - reply.sentMs));
    const locks = session.handleReply(env, reply);
    if (locks !== undefined) {
      this.wantsList = false;
      env.emit({ type: 'locks-reported', locks });
    }
    if (session.exchange.length > 0) return;
    // A write after the goodbye has dropped the claims that are not in use.
    const { coveredMs = -1 } = reply;
    if (coveredMs >= this.#goodbyeMs) this.#claimedUntilMs = -Infinity;
    if (coveredMs >= (this.#longRelease?.atMs ?? 0)) this.#longRelease = undefined;
  }

  /** Returns true if the leader that has served this node says that it leads no longer. */
  handleNotice(from: Route, { mandate, session: number }: Notice): boolean {
    const session = this.#session;
    if (session?.terms.leader.nodeId !== from.nodeId) return false;
    if (number === session.terms.number) this.#session = undefined;
    if (mandate !== undefined || session.hasEnded) return false;
    session.hasEnded = true;
    session.isAnswered = false;
    session.repliedMs = -Infinity;
    return true;
  }

  #open(leader: Route, leaseMsMax: number, now: number): Session {
    const terms = { number: ++this.#sessions, term: this.#node.term, leader, leaseMsMax };
    const session = (this.#session = new Session(terms, this.calls, now));
    if (this.wantsList) session.exchange.push({ type: 'list' });
    return session;
  }
}

/** An unused claim lasts for a lease, and then until the next write. */
const CLAIMED_MS = LEASE_MS + SILENCE_MS;
/** Longer than a write and two renewals take together. */
const STARVED_MS = 3000;
