import { EventEmitter } from 'node:events';

/**
 * Listeners by the type of the event. `Events` has the event of each type.
 *
 * Not an `EventEmitter` itself, so that programs compile without the types of Node.js.
 */
export class TypedEvents<Events extends object> {
  readonly #emitter = new EventEmitter();

  on<T extends keyof Events & string>(type: T, listener: (event: Events[T]) => unknown): this {
    this.#emitter.on(type, listener);
    return this;
  }

  /** Adds a listener for the next event of this type only. */
  once<T extends keyof Events & string>(type: T, listener: (event: Events[T]) => unknown): this {
    this.#emitter.once(type, listener);
    return this;
  }

  off<T extends keyof Events & string>(type: T, listener: (event: Events[T]) => unknown): this {
    this.#emitter.off(type, listener);
    return this;
  }

  protected emit<T extends keyof Events & string>(type: T, event: Events[T]): void {
    this.#emitter.emit(type, event);
  }
}
