/**
 * Leaves or keeps the async context (`AsyncLocalStorage`) of a caller.
 *
 * Timers, sockets and promises keep the context in which they were made. Without this, a listener
 * would see the request or the lock of whoever had caused its event, or had opened the socket.
 */
import { AsyncResource } from 'node:async_hooks';

/** Calls `run` in a context without stores. All that it starts inherits that context. */
export function detach<R>(run: () => R): R {
  return runIn(EMPTY, run);
}

/** Returns a function that calls `run` with the stores that the present caller sees. */
export function keepContext(): <R>(run: () => R) => R {
  const resource = new AsyncResource(TYPE);
  return (run) => runIn(resource, run);
}

function runIn<R>(resource: AsyncResource, run: () => R): R {
  if (!HAS_STORES_ON_RESOURCES) return resource.runInAsyncScope(run);
  // `run` and `enterWith` write to the current resource, so each call needs its own.
  return resource.runInAsyncScope(() => new AsyncResource(TYPE).runInAsyncScope(run));
}

/** Node.js has no call that leaves all stores, and a request may be what imports this module. */
function createEmptyResource(): AsyncResource {
  const resource = new AsyncResource(TYPE);
  for (const key of Object.getOwnPropertySymbols(resource)) {
    if (key.description === 'context_frame') Reflect.set(resource, key, undefined);
  }
  return resource;
}

const TYPE = 'Hearsay';
/** Deno keeps them elsewhere, and takes some microseconds for a new resource. */
const HAS_STORES_ON_RESOURCES = !('deno' in process.versions);
const EMPTY = createEmptyResource();
