import type { Cache, CacheStats } from '../../features/cache/api/cache.ts';
import { metrics, samplesByName, type NumberMetric } from './metric.ts';

/** The limit of open caches bounds the series. */
export const CACHE_METRICS = metrics<readonly Cache[]>({
  hearsay_cache_hits_total: perCache('hits', 'Reads served from local memory.'),
  hearsay_cache_misses_total: perCache(
    'misses',
    'Reads not served from local memory. No loader runs if another member has the value.',
  ),
  hearsay_cache_loads_total: perCache(
    'loads',
    'Loader calls. For Keyv, set calls that follow a miss.',
  ),
  hearsay_cache_load_failures_total: perCache(
    'failedLoads',
    'Loader calls that threw, timed out or returned an invalid value.',
  ),
  hearsay_cache_stale_reads_total: perCache(
    'staleReads',
    'Reads that returned an expired value because a load failed or was too slow.',
  ),
  hearsay_cache_invalidations_total: perCache(
    'invalidations',
    'Calls to set, delete, deleteByTag and clear.',
  ),
  hearsay_cache_unconfirmed_total: perCache(
    'unconfirmed',
    'Invalidations that some member did not confirm.',
  ),
  hearsay_cache_evictions_total: perCache('evictions', 'Entries evicted to make room.'),
  hearsay_cache_resets_total: perCache(
    'resets',
    'Times the cache was cleared because it missed an invalidation.',
  ),
  hearsay_cache_entries: perCache('entries', 'Entries in this process.'),
  hearsay_cache_bytes: perCache('bytes', 'Memory used by cached entries.'),
  hearsay_cache_max_bytes: perCache('bytesMax', 'Configured size limit (bytesMax).'),
  hearsay_cache_cut_off: perCache(
    'isCutOff',
    '1 while most members are unresponsive, which causes more loads.',
  ),
});

function perCache(
  field: keyof CacheStats | 'bytesMax',
  help: string,
): NumberMetric<readonly Cache[]> {
  return {
    help,
    labels: ['cache'],
    read: (caches) =>
      samplesByName(
        caches.map(({ name, options, stats }) => [
          name,
          Number(field === 'bytesMax' ? options[field] : stats[field]),
        ]),
      ),
  };
}
