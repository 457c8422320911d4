/** The latest failures. They are kept apart from other events, so a deploy can't push them out. */
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { isTimeout, type Failure } from '../../cluster/events/history-entry.ts';
import { BoundedMap } from '../../core/index.ts';
import type { Member } from '../../membership/api/member.ts';

type NamedFailure = Failure & { readonly name: string };

export class FailureLog {
  /** No failure after this time is missing. */
  completeFrom: number;
  /** Times at which this node lost contact with most members, although they kept running. */
  ownOutages: readonly number[] = [];
  /** Oldest first. */
  readonly #failures = new Set<NamedFailure>();
  /** Timeouts of members that haven't come back, by name. */
  readonly #timeouts = new BoundedMap<string, NamedFailure>(FAILURES_MAX);
  /** Those of them that may belong to the current outage. */
  readonly #latest = new Set<NamedFailure>();
  #minorityAt = -Infinity;
  readonly #count: () => { readonly live: number; readonly suspects: number };

  constructor(now: number, count: () => { readonly live: number; readonly suspects: number }) {
    this.completeFrom = now;
    this.#count = count;
  }

  get byMember(): Map<string, Failure[]> {
    return Map.groupBy([...this.#failures], ({ name }) => name);
  }

  handleEvent(event: ClusterEvent, now: number): void {
    if (event.type === 'member-failed') this.#add(event.member, now, isTimeout(event));
    if (event.type !== 'member-rejoined') return;
    // A quick restart replaces a suspect before it is declared dead.
    if (event.before.status === 'suspect') this.#add(event.before, now, false);
    const timeout = this.#timeouts.get(event.member.name);
    if (timeout === undefined) return;
    this.#timeouts.delete(timeout.name);
    this.#latest.delete(timeout);
    if (event.why !== 'returned' || timeout.at > this.#minorityAt) return;
    // The member kept running, and this node was on the smaller side.
    this.#failures.delete(timeout);
    if (this.ownOutages.at(-1) !== this.#minorityAt)
      this.ownOutages = [...this.ownOutages, this.#minorityAt].slice(-OUTAGES_MAX);
  }

  #add({ name, tags }: Member, at: number, timedOut: boolean): void {
    const failure = { name, at, tags, isTimeout: timedOut };
    if (timedOut) this.#noteTimeout(failure);
    if (this.#failures.add(failure).size <= FAILURES_MAX) return;
    const [oldest] = this.#failures;
    this.#failures.delete(oldest!);
    this.#latest.delete(oldest!);
    this.completeFrom = oldest!.at;
  }

  #noteTimeout(failure: NamedFailure): void {
    this.#timeouts.setNewest(failure.name, failure);
    for (const each of this.#latest.add(failure)) {
      if (failure.at - each.at <= OUTAGE_MS) break;
      this.#latest.delete(each);
    }
    const { live, suspects } = this.#count();
    if (this.#latest.size + suspects >= live - suspects) this.#minorityAt = failure.at;
  }
}

/** Enough for all members of a large cluster to fail. */
const FAILURES_MAX = 16_384;
/** A node that is cut off has given up on all members by then. */
const OUTAGE_MS = 300_000;
/** More than fit in an hour. */
const OUTAGES_MAX = 1000;
