import type { VirtualClockDriver } from './virtual-clock-driver.ts';

/**
 * A promise of a simulated world. After its program has ended, it never settles. If it is awaited
 * while time stands still, it rejects with TIME_STANDS_STILL.
 */
export class WorldPromise<T> extends Promise<T> {
  #awaited: () => void = () => {};

  /** `then` returns an ordinary promise. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  static from<T>(
    promise: Promise<T>,
    driver: VirtualClockDriver,
    isAlive: () => boolean,
  ): WorldPromise<T> {
    let fail: (error: unknown) => void = () => {};
    const made = new WorldPromise<T>((resolve, reject) => {
      fail = reject;
      const pass =
        <V>(settle: (value: V) => void) =>
        (value: V): void => {
          if (isAlive()) settle(value);
        };
      promise.then(pass(resolve), pass(reject));
    });
    made.#awaited = () => driver.expectRunning(fail);
    return made;
  }

  override then<R = T, F = never>(
    onFulfilled?: ((value: T) => R | PromiseLike<R>) | null,
    onRejected?: ((reason: unknown) => F | PromiseLike<F>) | null,
  ): Promise<R | F> {
    this.#awaited();
    return super.then(onFulfilled, onRejected);
  }
}
