/**
 * Lists a node with its referee, although it finds the others through seeds of its own.
 *
 * The deploy that adds the referee keeps HEARSAY_JOIN. The processes of the next deploy have only
 * the referee, and must find those of the first one there, also if the name is gone by then.
 */
import { entryId, listedProcesses } from '../../cluster/joining/listed-processes.ts';
import type {
  NodeSeedsRequest,
  SeedsFunction,
  SeedsResult,
} from '../../cluster/options/seeds-function.ts';
import type { Source } from './source.ts';

export function stayListed(seeds: SeedsFunction): NonNullable<Source['follow']> {
  return (host, { options, warn }) => {
    const { cluster, referee, resolveIntervalMs } = options;
    const stop = new AbortController();
    const id = entryId(host.protocol.self, 0);
    let isFirst = true;
    const request = (signal: AbortSignal): NodeSeedsRequest => {
      return { cluster, address: host.address, id: `${id} ${host.address}`, signal, referee };
    };
    const renew = async (): Promise<void> => {
      let waitMs = Math.min(resolveIntervalMs, (seeds.expiryMs ?? Infinity) / RENEWALS);
      try {
        const { listEntries = [], warnings = [] }: SeedsResult = await seeds(request(stop.signal));
        for (const text of warnings) warn(text);
        if (host.isStopped) return;
        const listed = listedProcesses(listEntries, host.address, { isFirst });
        isFirst = false;
        host.call((protocol, env) => protocol.listProcesses(env, 'entries', listed));
      } catch (error) {
        if (stop.signal.aborted) return;
        warn(`processes without seeds cannot find this node, because ${(error as Error).message}`);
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

/** Renewals within the time for which an entry lasts, so that one can fail. */
const RENEWALS = 3;
/** The next deploy may begin soon after this one. */
const RETRY_MS = 5000;
/** Time that `leave()` waits for the referee. It must fit into the grace period of a deploy. */
const REMOVE_MS_MAX = 2000;
