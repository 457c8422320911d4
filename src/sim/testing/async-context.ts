/** The async context of a simulated node. All share one storage, as each slows every promise. */
import type { AsyncContext } from '../../features/kit/hold-context.ts';

type Stores = ReadonlyMap<object, unknown> | undefined;

/** Undefined in a browser. */
export function createSimulatedContext<T>(): AsyncContext<T> | undefined {
  if (storage === undefined) return undefined;
  const context: AsyncContext<T> = {
    run: (store, run) => storage.run(new Map(storage.getStore()).set(context, store), run),
    getStore: () => storage.getStore()?.get(context) as T | undefined,
    disable: () => {},
  };
  return context;
}

/** Calls `run` outside all contexts. */
export function detach<R>(run: () => R): R {
  return storage?.getStore() === undefined ? run() : storage.run(undefined, run);
}

interface Host {
  readonly process?: {
    getBuiltinModule?(name: string): { AsyncLocalStorage: new () => AsyncContext<Stores> };
  };
}

const hooks = (globalThis as Host).process?.getBuiltinModule?.('node:async_hooks');
const storage = hooks && new hooks.AsyncLocalStorage();
