/**
 * Takes the reports of the sources, and decides when this node starts a cluster alone.
 *
 * It does so as soon as the sources show nobody else. A node that may start alone also does so if
 * no seed has accepted it in time, unless one rejects it or an earlier process is only slow.
 */
import { Alarm, ROUNDING_MS } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import { Candidates } from '../discovery/candidates.ts';
import { Contact } from '../discovery/contact.ts';
import type { Reconnector } from '../discovery/reconnector.ts';
import type { Report } from '../discovery/report.ts';
import type { SeedAddresses } from '../discovery/seed-addresses.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { JoinClient } from './join-client.ts';
import type { Lifecycle } from './lifecycle.ts';

export interface DiscoveryPlan {
  /** Names of the sources. The node doesn't start alone until each has reported. */
  readonly sources: readonly string[];
  /** Whether the node starts alone by default if no seed answers. `if-seed`: if it's one itself. */
  readonly startsAlone: 'always' | 'if-seed' | 'never';
  /** The option. It also ends the wait for a map that may be elsewhere. */
  readonly startAloneAfterMs?: number | undefined;
  /** After this time, a missing process no longer keeps the node from starting alone. */
  readonly patienceMs: number;
}

interface DiscoveryParts {
  readonly view: MembershipView;
  readonly addresses: SeedAddresses;
  readonly joinClient: JoinClient;
  readonly lifecycle: Lifecycle;
  readonly reconnector: Reconnector;
}

export class Discovery {
  readonly candidates: Candidates;
  readonly contact: Contact;
  readonly #parts: DiscoveryParts;
  readonly #plan: DiscoveryPlan;
  readonly #alarm = new Alarm(Timer.Bootstrap);
  /** Start of the wait for an answer: when all sources had reported, or a rejoin began. */
  #sinceMs = Infinity;
  #hasAskedMember = false;

  constructor(now: number, parts: DiscoveryParts, plan: DiscoveryPlan) {
    const { joinClient, reconnector, view } = parts;
    const { sources, startAloneAfterMs = Infinity } = plan;
    this.#parts = parts;
    this.#plan = plan;
    this.candidates = new Candidates(view, sources, now + startAloneAfterMs, (address) =>
      joinClient.isAsking(address),
    );
    this.contact = new Contact(view, this.candidates, reconnector);
    view.candidates = this.candidates;
    view.contact = this.contact;
  }

  handleReport(env: MembershipEnv, source: string, report: Report): void {
    const { addresses, joinClient, view } = this.#parts;
    if (!this.candidates.handleReport(env, source, report)) return;
    const newSeeds = addresses.replace(env, this.contact.seeds);
    const haveAllReported = [...this.candidates.listings.values()].every(
      (one) => one.reportCount > 0,
    );
    if (haveAllReported) this.#sinceMs = Math.min(this.#sinceMs, env.now);
    addresses.awaitsSeeds = !haveAllReported || this.#expectsAddresses;
    if (view.phases.isLeaving) return;
    if (view.progress.hasJoined) return this.contact.handleReport(env, newSeeds.length > 0);
    joinClient.askNewSeeds(env, newSeeds);
    this.askFirstMember(env);
    this.#startAloneIfDue(env);
  }

  /** Call it when this node has cleared its member list. */
  handleRejoin(env: MembershipEnv): void {
    this.candidates.forgetAll(env);
    this.#sinceMs = Math.max(this.#sinceMs, env.now);
    this.#alarm.set(env, RETRY_MS);
  }

  handleTimer(env: MembershipEnv, timer: number): void {
    if (timer === Timer.DialSeeds) this.contact.handleDialTimer(env);
    else if (timer !== Timer.Bootstrap) this.candidates.handleTimer(env, timer);
    else if (this.#alarm.handleTimer(env.now)) this.#startAloneIfDue(env);
  }

  /**
   * Joins a node that has joined through this one, without waiting for the next round of requests.
   * The first of several new processes may find only the addresses of ended ones.
   */
  askFirstMember(env: MembershipEnv): void {
    const { addresses, joinClient, view } = this.#parts;
    if (view.progress.hasJoined || this.#hasAskedMember || addresses.awaitsSeeds) return;
    const [member] = view.liveMembers();
    if (member === undefined || this.#aloneAfterMs === Infinity) return;
    if (this.candidates.isRejected || view.progress.isRejoining) return;
    this.#hasAskedMember = true;
    joinClient.joinThrough(env, member.peer);
  }

  get #reports(): Report[] {
    return [...this.candidates.listings.values()].map(({ report }) => report);
  }

  get #aloneAfterMs(): number {
    const { startAloneAfterMs, startsAlone } = this.#plan;
    const isAllowed = startsAlone === 'if-seed' ? this.candidates.isSeed : startsAlone === 'always';
    return startAloneAfterMs ?? (isAllowed ? START_ALONE_AFTER_MS : Infinity);
  }

  /**
   * A node that finds only itself starts a cluster if the other names are unknown, but waits for
   * them if it has a time to do so.
   */
  get #expectsAddresses(): boolean {
    const gaps = this.#reports.flatMap((report) => report.gaps ?? []);
    if (gaps.length === 0) return false;
    if (this.#aloneAfterMs < Infinity || gaps.some(({ lookup }) => lookup === 'pending'))
      return true;
    return this.#reports.every(({ addresses }) => addresses.length === 0);
  }

  #startAloneIfDue(env: MembershipEnv): void {
    const { addresses, joinClient, lifecycle, view } = this.#parts;
    if (view.progress.hasJoined || view.phases.isLeaving) return;
    // On one machine, the addresses in a data directory are those of ended processes.
    const isLocal = this.#reports.some((report) => report.isLocal);
    const isFirst = isLocal ? !addresses.hasSeeds : !joinClient.hasCandidates(0);
    const restMs = this.#sinceMs + this.#aloneAfterMs - env.now;
    const isDue = isFirst || (restMs <= ROUNDING_MS && !this.#hasReasonToWait(env.now));
    if (isDue && !joinClient.isAccepted) lifecycle.completeJoin(env);
    // A seed that has accepted this node can still fail.
    else if (restMs < Infinity) this.#alarm.set(env, restMs > ROUNDING_MS ? restMs : RETRY_MS);
  }

  #hasReasonToWait(now: number): boolean {
    if (this.candidates.isRejected) return true;
    return now - this.#sinceMs < this.#plan.patienceMs && this.candidates.isAwaited(now);
  }
}

/** A running process answers much sooner. If it doesn't, the two clusters merge later. */
export const START_ALONE_AFTER_MS = 2000;
const RETRY_MS = 250;
