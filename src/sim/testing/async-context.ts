/** The async context of a simulated node. All share one storage, as each slows every promise. */
import { asyncScopes, type ResourceClass, type Scope } from '../../core/async-scopes.ts';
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

/** Calls `run` outside all contexts, including those of the program. */
export function detach<R>(run: () => R): R {
  return scopes === undefined ? run() : scopes.detach(run);
}

/** Keeps the program's stores, but not the locks of the present caller. */
export function keepContext(): Scope {
  return storage?.run(undefined, scopes!.keepContext) ?? detach;
}

interface Host {
  readonly process?: {
    readonly versions: object;
    getBuiltinModule?(name: string): {
      AsyncLocalStorage: new () => AsyncContext<Stores>;
      AsyncResource: ResourceClass;
    };
  };
}

const { process } = globalThis as Host;
const hooks = process?.getBuiltinModule?.('node:async_hooks');
const storage = hooks && new hooks.AsyncLocalStorage();
const scopes = hooks && asyncScopes(hooks.AsyncResource, 'deno' in process!.versions);
