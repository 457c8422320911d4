/** A storage for @nestjs/throttler, on exact counts. It needs no code of that package. */
import type { Cluster } from '../../cluster/cluster.ts';
import { badArgument, checkOptionNames } from '../../core/arguments.ts';
import { checkCluster } from '../check-cluster.ts';
import { hashedKey, parseWindow, sharingOf } from '../rate-limit/index.ts';
import type { RateLimitStoreOptions } from '../rate-limit/index.ts';
import { OwnerCalls } from '../rate-limit/owner-calls.ts';
import { SharedHits } from '../rate-limit/shared-hits.ts';

/** Storage for `@nestjs/throttler`, which calls its methods. */
export interface ClusterThrottlerStorage {
  /** Counts a request. Takes milliseconds and returns seconds, as the throttler requires. */
  increment(
    key: string,
    ttl: number,
    limit: number,
    blockDuration: number,
    throttlerName: string,
  ): Promise<{
    totalHits: number;
    timeToExpire: number;
    isBlocked: boolean;
    timeToBlockExpire: number;
  }>;
  /** Stops sharing counts. NestJS calls it at shutdown. */
  onApplicationShutdown(): void;
}

/**
 * Creates the `storage` for `ThrottlerModule`. One instance serves all throttlers and routes.
 * `name` defaults to `throttler`.
 *
 * @throws UsageError BAD_OPTION, HANDLER_TAKEN or NOT_PERMITTED
 */
export function createThrottlerStorage(
  cluster: Cluster,
  options: RateLimitStoreOptions = {},
): ClusterThrottlerStorage {
  const what = 'createThrottlerStorage';
  checkCluster(what, cluster);
  checkOptionNames(what, options, ['name', 'syncMs', 'countersMax']);
  const { name = 'throttler' } = options;
  const hits = new SharedHits(cluster, { name, exact: true, ...sharingOf(what, options) });
  const owners = new OwnerCalls(cluster, name, hits);
  return {
    async increment(key, ttl, givenLimit, blockDuration, throttlerName) {
      const limit = Math.min(Math.floor(givenLimit), HITS_MAX);
      if (!(limit >= 0)) throw badArgument('throttler: limit', 'expected a non-negative number');
      const count = await owners.call({
        type: 'increment',
        key: hashedKey(JSON.stringify([throttlerName, key])),
        windowMs: parseWindow(ttl, 'throttler: ttl'),
        ...(blockDuration > 0 && {
          block: { limit, forMs: parseWindow(blockDuration, 'throttler: blockDuration') },
        }),
      });
      const [isBlocked, timeToExpire] = [count.hits > limit, Math.ceil(count.leftMs / 1000)];
      const timeToBlockExpire = isBlocked ? timeToExpire : 0;
      return { totalHits: count.hits, timeToExpire, isBlocked, timeToBlockExpire };
    },
    onApplicationShutdown: () => owners.close(),
  };
}

/** A counter has 32 bits. */
const HITS_MAX = 2 ** 32 - 2;
