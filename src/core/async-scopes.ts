/**
 * Leaves or keeps the async context (`AsyncLocalStorage`) of a caller, in the same way for real and
 * simulated nodes.
 *
 * Timers, sockets and promises keep the context in which they were made. Without this, a listener
 * would see the request or the lock of whoever had caused its event, or had opened the socket.
 */

/** Calls `run` with the stores of one context. All that it starts inherits them. */
export type Scope = <R>(run: () => R) => R;

export interface AsyncScopes {
  /** The context without stores. */
  readonly detach: Scope;
  /** Returns the context that the present caller sees. */
  readonly keepContext: () => Scope;
}

/** `AsyncResource` of `node:async_hooks`. */
export type ResourceClass = new (type: string) => { runInAsyncScope<R>(run: () => R): R };

/** @param isDeno it keeps the stores elsewhere, and takes some microseconds for a new resource */
export function asyncScopes(Resource: ResourceClass, isDeno: boolean): AsyncScopes {
  const scopeOf = (resource: InstanceType<ResourceClass>): Scope => {
    if (isDeno) return (run) => resource.runInAsyncScope(run);
    // `run` and `enterWith` write to the current resource, so each call needs its own.
    return (run) => resource.runInAsyncScope(() => new Resource(TYPE).runInAsyncScope(run));
  };
  // Node.js has no call that leaves all stores, and a request may be what imports this module.
  const empty = new Resource(TYPE);
  for (const key of Object.getOwnPropertySymbols(empty)) {
    if (key.description === 'context_frame') Reflect.set(empty, key, undefined);
  }
  return { detach: scopeOf(empty), keepContext: () => scopeOf(new Resource(TYPE)) };
}

const TYPE = 'Hearsay';
