import { checkEventType } from './event-types.ts';
import type { ClusterEvent, ClusterEventOf, ClusterEventType } from './events.ts';
import type { EventLog } from './event-log.ts';
import type { ListenerErrors } from './listener-errors.ts';
import {
  onlySignalOf,
  untilAborted,
  type SubscribeOptions,
} from '../../membership/api/subscription.ts';

/**
 * Listener for `cluster.on`. It runs after the change it reports, and may call any method.
 *
 * If it throws or rejects, the node keeps running. The error goes to the `logger`, at most once
 * every 10 s per listener. Without a `logger`, each listener's first error is emitted as a process
 * warning.
 *
 * It doesn't inherit any `AsyncLocalStorage` store unless you wrap it in `AsyncLocalStorage.bind`.
 */
export type Listener<T extends ClusterEventType> = (event: ClusterEventOf<T>) => unknown;

/**
 * Logs events and calls the program's listeners.
 *
 * Listeners run in a microtask, in the order of the events: the call that caused an event has
 * returned, so a listener may call the cluster. Errors of a listener are logged, and the other
 * listeners still get the event.
 */
export class EventListeners {
  readonly errors: ListenerErrors;
  readonly #byType = new Map<ClusterEventType, EventRegistration[]>();
  /** Listeners for all events, with the number of the first event that each gets. */
  readonly #allEventListeners = new Map<(event: ClusterEvent) => void, number>();
  readonly #log: EventLog | undefined;
  #queue: ClusterEvent[] = [];
  /** Number of delivered events. */
  #delivered = 0;
  /** Number of emitted events. */
  #emitted = 0;
  #isDraining = false;

  constructor(errors: ListenerErrors, log: EventLog | undefined) {
    this.errors = errors;
    this.#log = log;
  }

  /**
   * A listener that is added twice is called twice, as with Node's EventEmitter.
   *
   * @throws UsageError BAD_OPTION if there is no such event
   */
  add<T extends ClusterEventType>(
    type: T,
    listener: Listener<T>,
    once: boolean,
    options?: SubscribeOptions,
  ): void {
    checkEventType(type);
    const signal = onlySignalOf(once ? 'once' : 'on', options);
    if (signal?.aborted === true) return;
    const remove = untilAborted(signal, () => {
      const others = this.#byType.get(type)!.filter((other) => other !== registration);
      this.#byType.set(type, others);
    });
    const registration = { listener: listener as AnyListener, once, signal, remove };
    this.#byType.set(type, [...(this.#byType.get(type) ?? []), registration]);
  }

  /** Removes the latest registration of this listener, if there is one. */
  remove<T extends ClusterEventType>(type: T, listener: Listener<T>): void {
    const all = this.#byType.get(type) ?? [];
    all.findLast((registration) => registration.listener === listener)?.remove();
  }

  /**
   * Adds a listener for all events, called before the others. Returns a function to remove it.
   *
   * @param skipsQueued true to skip events that have happened but are not delivered yet
   */
  listenToAll(listener: (event: ClusterEvent) => void, skipsQueued = false): () => void {
    this.#allEventListeners.set(listener, skipsQueued ? this.#emitted : 0);
    return () => this.#allEventListeners.delete(listener);
  }

  emit(event: ClusterEvent): void {
    this.#log?.add(event);
    this.#queue.push(event);
    this.#emitted++;
    if (this.#isDraining) return;
    this.#isDraining = true;
    void Promise.resolve().then(() => this.#drain());
  }

  /** Calls a listener of the program, and reports its error or rejection. */
  call<A extends unknown[]>(type: string, listener: (...args: A) => unknown, ...args: A): void {
    try {
      const result = listener(...args);
      if (result instanceof Promise)
        result.catch((error) => this.errors.add(type, listener, error));
    } catch (error) {
      this.errors.add(type, listener, error);
    }
  }

  #drain(): void {
    while (this.#queue.length > 0) {
      const events = this.#queue;
      this.#queue = [];
      for (const event of events) this.#deliver(event);
    }
    this.#isDraining = false;
  }

  #deliver(event: ClusterEvent): void {
    const number = this.#delivered++;
    for (const [listener, first] of this.#allEventListeners) if (number >= first) listener(event);
    for (const registration of this.#byType.get(event.type) ?? []) {
      if (registration.signal?.aborted === true) continue;
      if (registration.once) registration.remove();
      this.call(event.type, registration.listener, event);
    }
  }
}

type AnyListener = (event: ClusterEvent) => unknown;

interface EventRegistration extends SubscribeOptions {
  readonly listener: AnyListener;
  readonly once: boolean;
  readonly remove: () => void;
}
