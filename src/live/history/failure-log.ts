/** The latest failures. They are kept apart from other events, so a deploy can't push them out. */
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { isTimeout, type Failure } from '../../cluster/events/history-entry.ts';
import { groupBy } from '../../core/group-by.ts';
import type { Member } from '../../membership/api/member.ts';

export class FailureLog {
  /** No failure after this time is missing. */
  completeFrom: number;
  /** Oldest first. */
  readonly #failures: (Failure & { readonly name: string })[] = [];

  constructor(now: number) {
    this.completeFrom = now;
  }

  get byMember(): Map<string, Failure[]> {
    return groupBy(this.#failures, ({ name }) => name);
  }

  handleEvent(event: ClusterEvent, now: number): void {
    if (event.type === 'member-failed') this.#add(event.member, now, isTimeout(event));
    // A quick restart replaces a suspect before it is declared dead.
    if (event.type === 'member-rejoined' && event.before.status === 'suspect') {
      this.#add(event.before, now, false);
    }
  }

  #add({ name, tags }: Member, at: number, timedOut: boolean): void {
    this.#failures.push({ name, at, tags, isTimeout: timedOut });
    if (this.#failures.length > FAILURES_MAX) this.completeFrom = this.#failures.shift()!.at;
  }
}

/** Enough for all members of a large cluster to fail. */
const FAILURES_MAX = 16_384;
