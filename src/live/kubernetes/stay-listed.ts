/**
 * Lists a node in the Lease of addresses, although it finds the others through seeds of its own.
 *
 * The deploy that adds the referee keeps HEARSAY_JOIN. The pods of the next deploy have only the
 * Lease, and must find those of the first one there, also if the Service is gone by then.
 */
import type { SeedsFunction, SeedsRequest } from '../../cluster/options/seeds-function.ts';
import type { Source } from '../discovery/source.ts';

export function stayListed(seeds: SeedsFunction): NonNullable<Source['follow']> {
  return (host, { options, warn }) => {
    const { cluster, name, resolveIntervalMs } = options;
    const stop = new AbortController();
    const request = (signal: AbortSignal): SeedsRequest => {
      return { cluster, address: host.address, id: `${name} ${host.address}`, signal };
    };
    const renew = async (): Promise<void> => {
      let waitMs = resolveIntervalMs;
      try {
        await seeds(request(stop.signal));
      } catch (error) {
        if (stop.signal.aborted) return;
        warn(`pods without seeds cannot find this node, because ${(error as Error).message}`);
        waitMs = Math.min(waitMs, RETRY_MS);
      }
      if (!stop.signal.aborted) timer = setTimeout(() => void renew(), waitMs).unref();
    };
    let timer = setTimeout(() => void renew());
    return async () => {
      stop.abort();
      clearTimeout(timer);
      try {
        await seeds.remove?.(request(AbortSignal.timeout(REMOVE_MS_MAX)));
      } catch {
        // The entry expires.
      }
    };
  };
}

/** The next deploy may begin soon after this one. */
const RETRY_MS = 5000;
/** Time that `leave()` waits for the API server. It must fit into the grace period of a deploy. */
const REMOVE_MS_MAX = 2000;
