import { checkFunction } from '../../core/arguments.ts';
import {
  onlySignalOf,
  untilAborted,
  type SubscribeOptions,
} from '../../membership/api/subscription.ts';

/**
 * Listeners by the type of the event. `Events` has the event of each type.
 *
 * Not an `EventEmitter`, so that programs compile without the types of Node.js.
 */
export class TypedEvents<Events extends object> {
  readonly #registrations = new Set<Registration>();

  /** Adds a listener for one type of event. */
  on<T extends keyof Events & string>(
    type: T,
    listener: (event: Events[T]) => unknown,
    options?: SubscribeOptions,
  ): this {
    return this.#add('on', type, listener, options);
  }

  /** Adds a listener for the next event of this type only. */
  once<T extends keyof Events & string>(
    type: T,
    listener: (event: Events[T]) => unknown,
    options?: SubscribeOptions,
  ): this {
    return this.#add('once', type, listener, options);
  }

  /** Removes a listener. */
  off<T extends keyof Events & string>(type: T, listener: (event: Events[T]) => unknown): this {
    this.#of(type)
      .findLast((each) => each.listener === listener)
      ?.remove();
    return this;
  }

  /** @internal */
  protected emit<T extends keyof Events & string>(type: T, event: Events[T]): void {
    for (const { listener, method, remove, signal } of this.#of(type)) {
      if (method === 'once') remove();
      if (signal?.aborted !== true) listener(event as never);
    }
  }

  #add(method: Method, type: string, listener: Listener, options?: SubscribeOptions): this {
    checkFunction(`${method}: listener`, listener);
    const signal = onlySignalOf(method, options);
    if (signal?.aborted === true) return this;
    const remove = untilAborted(signal, () => this.#registrations.delete(registration));
    const registration: Registration = { method, type, listener, signal, remove };
    this.#registrations.add(registration);
    return this;
  }

  #of(type: string): Registration[] {
    return [...this.#registrations].filter((each) => each.type === type);
  }
}

type Method = 'on' | 'once';
type Listener = (event: never) => unknown;

interface Registration extends SubscribeOptions {
  readonly method: Method;
  readonly type: string;
  readonly listener: Listener;
  readonly remove: () => void;
}
