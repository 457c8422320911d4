/**
 * Lists a node with its referee, although it finds the others through seeds of its own.
 *
 * The deploy that adds the referee keeps HEARSAY_JOIN. The processes of the next deploy have only
 * the referee, and must find those of the first one there, also if the name is gone by then.
 */
import { entryId, listedProcesses } from '../../cluster/discovery/listed-processes.ts';
import type {
  NodeSeedsRequest,
  SeedsFunction,
  SeedsResult,
} from '../../cluster/options/seeds-function.ts';
import type { Provider } from './provider.ts';

export function stayListed(seeds: SeedsFunction): NonNullable<Provider['sourceFor']> {
  return (host, { options, warn }) => {
    const { cluster, referee, resolveIntervalMs } = options;
    const stop = new AbortController();
    const id = entryId(host.protocol.self, 0);
    const intervalMs = Math.min(resolveIntervalMs, (seeds.expiryMs ?? Infinity) / RENEWALS);
    let [isFirst, hasFailed] = [true, false];
    const request = (signal: AbortSignal): NodeSeedsRequest => {
      return { cluster, address: host.address, id: `${id} ${host.address}`, signal, referee };
    };
    return {
      name: 'the referee',
      async read(report) {
        // The join doesn't wait for the referee's list, because the seeds lead to the others.
        if (isFirst) report({ addresses: [], entries: [] });
        try {
          const result: SeedsResult = await seeds(request(stop.signal));
          for (const text of result.warnings ?? []) warn(text);
          const entries = listedProcesses(result.listEntries ?? [], host.address, { isFirst });
          [isFirst, hasFailed] = [false, false];
          report({ addresses: [], entries });
        } catch (error) {
          if (stop.signal.aborted) return;
          warn(
            `processes without seeds cannot find this node, because ${(error as Error).message}`,
          );
          hasFailed = true;
        }
      },
      waitMs: () => (hasFailed ? Math.min(intervalMs, RETRY_MS) : intervalMs),
      async close() {
        stop.abort();
        try {
          await seeds.remove?.(request(AbortSignal.timeout(REMOVE_MS_MAX)));
        } catch {
          // The entry expires.
        }
      },
    };
  };
}

/** Renewals within the time for which an entry lasts, so that one can fail. */
const RENEWALS = 3;
/** The next deploy may begin soon after this one. */
const RETRY_MS = 5000;
/** Time that `leave()` waits for the referee. It must fit into the grace period of a deploy. */
const REMOVE_MS_MAX = 2000;
