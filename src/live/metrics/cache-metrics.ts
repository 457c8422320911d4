import type { Cache, CacheStats } from '../../features/cache/api/cache.ts';
import { metrics, samplesByName, type NumberMetric } from './metric.ts';

/** The limit of open caches bounds the series. */
export const CACHE_METRICS = metrics<readonly Cache[]>({
  hearsay_cache_hits_total: perCache('hits', 'Reads that the memory of this process answered.'),
  hearsay_cache_misses_total: perCache(
    'misses',
    'Other reads. Those that another member answered cause no load.',
  ),
  hearsay_cache_loads_total: perCache('loads', 'Calls of loaders. For Keyv, sets after a miss.'),
  hearsay_cache_load_failures_total: perCache(
    'failedLoads',
    'Loaders that threw, took too long or gave an unusable value.',
  ),
  hearsay_cache_stale_reads_total: perCache(
    'staleReads',
    'Reads that got an expired value after a failed or overdue load.',
  ),
  hearsay_cache_invalidations_total: perCache(
    'invalidations',
    'Calls of set, delete, deleteByTag and clear.',
  ),
  hearsay_cache_unconfirmed_total: perCache(
    'unconfirmed',
    'Invalidations that some member did not confirm.',
  ),
  hearsay_cache_evictions_total: perCache('evictions', 'Entries that were removed to make room.'),
  hearsay_cache_resets_total: perCache(
    'resets',
    'Times that a missed invalidation dropped all entries.',
  ),
  hearsay_cache_entries: perCache('entries', 'Entries in this process.'),
  hearsay_cache_bytes: perCache('bytes', 'Memory of these entries.'),
  hearsay_cache_max_bytes: perCache('bytesMax', 'The option bytesMax.'),
  hearsay_cache_cut_off: perCache(
    'isCutOff',
    '1 while most members do not reply, so that loads increase.',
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
