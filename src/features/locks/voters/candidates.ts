/**
 * Decides whether a node without a leader polls, so that only a few candidates do.
 *
 * A node stands by while it hears enough nodes that have polled more often than it has. That keeps
 * the same candidates in place, which `Vacancies` needs. Safety doesn't depend on this: to the
 * others, a skipped poll looks like a lost one.
 */
import { BoundedMap, coverageMark, withoutStream, type Address } from '../../../core/index.ts';
import type { LockEnv } from '../contract/env.ts';
import { SILENCE_MS } from '../contract/limits.ts';
import type { Route } from '../contract/messages.ts';
import type { LocalVoter } from '../node/local-voter.ts';

interface Poller {
  readonly route: Route;
  readonly round: number;
  readonly heardMs: number;
  /** False after a single poll, which may be a background poll. */
  readonly isSteady: boolean;
}

export class Candidates {
  readonly #node: LocalVoter;
  readonly #pollers = new BoundedMap<Address, Poller>(POLLERS_MAX);
  /** Time of the next background poll, while this node stands by. */
  #backgroundMs: number | undefined;

  constructor(node: LocalVoter) {
    this.#node = node;
  }

  /** Notes a poll from another node. Round 0 only wakes its receiver. */
  handlePoll(route: Route, round: number, now: number): void {
    if (round === 0) return;
    const address = withoutStream(route.address);
    const known = this.#pollers.get(address);
    if (known?.route.nodeId === route.nodeId && known.round === round) return;
    const isSteady = this.isPolling(address, now);
    this.#pollers.setNewest(address, { route, round, heardMs: now, isSteady });
  }

  isPolling(address: Address, now: number): boolean {
    return now - (this.#pollers.get(address)?.heardMs ?? -Infinity) < SILENCE_MS;
  }

  /** Restarts the interval, after a poll or a sign of a leader. */
  reset(): void {
    this.#backgroundMs = undefined;
  }

  /**
   * Returns true if this node should poll at this tick. One that stands by still polls now and
   * then, to learn what blocks the election and in case the candidates can't reach everyone.
   *
   * @param rounds number of this node's polls and votes so far
   * @param isCandidate true if it polled at the last tick. Single polls then don't interrupt it.
   */
  isDue(env: LockEnv, rounds: number, isCandidate: boolean): boolean {
    const node = this.#node;
    // Reading the list also keeps it fresh for a takeover.
    const listed = node.list.addresses().map(withoutStream);
    const members = node.list.isFixed === true ? [] : node.liveRoutes();
    const polled = new Set([...listed, ...members.map(({ address }) => withoutStream(address))]);
    const rivals = [...this.#pollers].filter(([address]) => this.isPolling(address, env.now));
    const { nodeId } = node.routeOf(env.self);
    const isAhead = ({ route, round, isSteady }: Poller): boolean =>
      (isSteady || !isCandidate) && (round === rounds ? route.nodeId < nodeId : round > rounds);
    // A node that nobody polls back can't tell that it should stand by, so it doesn't count.
    const ahead = rivals.filter(([address, poller]) => polled.has(address) && isAhead(poller));
    // A node that can't found gives way to anyone.
    const canFound = node.mayVote && listed.length > 0;
    if (canFound ? ahead.length < CANDIDATES : rivals.length === 0) return true;
    coverageMark('lock-standby');
    const intervalMs = Math.max(polled.size * BACKGROUND_MS, INTERVAL_MS_MIN);
    this.#backgroundMs ??= env.now + intervalMs * (0.5 + env.random.float());
    return env.now >= this.#backgroundMs;
  }
}

/** The wait before a first election survives the loss of two candidates. */
const CANDIDATES = 3;
/** Mean time between background polls in the whole cluster, whatever its size. */
const BACKGROUND_MS = 1000;
/** Keeps the background polls of one node from looking like those of a candidate. */
const INTERVAL_MS_MIN = 4 * SILENCE_MS;
/** Enough to include the candidates when many nodes start polling together. */
const POLLERS_MAX = 64;
