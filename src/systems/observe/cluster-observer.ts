import { memberChanges } from './member-changes.ts';
import type { MemberReader } from './member-reader.ts';
import type {
  ObservedEvent,
  ObservedEventOf,
  ObservedEventType,
  ObservedMember,
} from './observed-member.ts';
import { TypedEvents } from './typed-events.ts';

type EventsByType = {
  /** `event` stands for all types. */
  [T in ObservedEventType | 'event']: T extends ObservedEventType
    ? ObservedEventOf<T>
    : ObservedEvent;
};

/**
 * Watches the members of another system's cluster without joining it.
 *
 * It polls the full member list, and reports what changed between polls.
 */
export class ClusterObserver extends TypedEvents<EventsByType> {
  readonly #reader: MemberReader;
  readonly #intervalMs: number;
  #members: ReadonlyMap<string, ObservedMember>;
  #timer: NodeJS.Timeout;
  #isReachable = true;
  #isClosed = false;

  /**
   * @param members first list, as {@link MemberReader.read} returned it
   * @internal
   */
  constructor(reader: MemberReader, members: readonly ObservedMember[], intervalMs: number) {
    super();
    this.#reader = reader;
    this.#intervalMs = intervalMs;
    this.#members = byName(members);
    this.#timer = this.#readLater();
  }

  /** Members as of the last poll, sorted by name. */
  get members(): readonly ObservedMember[] {
    return [...this.#members.values()];
  }

  /** Stops polling. No further events are emitted. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#reader.close();
  }

  /** Calls `close()` at the end of a `using` block. */
  [Symbol.dispose](): void {
    this.close();
  }

  #readLater(): NodeJS.Timeout {
    return setTimeout(() => void this.#readNow(), this.#intervalMs);
  }

  async #readNow(): Promise<void> {
    let events: ObservedEvent[];
    try {
      const members = byName(await this.#reader.read());
      events = memberChanges(this.#members, members);
      if (!this.#isReachable) events.unshift({ type: 'reachable' });
      this.#isReachable = true;
      if (!this.#isClosed) this.#members = members;
    } catch (error) {
      events = this.#isReachable ? [{ type: 'unreachable', error: error as Error }] : [];
      this.#isReachable = false;
    }
    for (const event of events) if (!this.#isClosed) this.#tell(event);
    if (!this.#isClosed) this.#timer = this.#readLater();
  }

  #tell(event: ObservedEvent): void {
    this.emit('event', event);
    this.emit(event.type, event);
  }
}

function byName(members: readonly ObservedMember[]): Map<string, ObservedMember> {
  const sorted = members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return new Map(sorted.map((member) => [member.name, member]));
}
