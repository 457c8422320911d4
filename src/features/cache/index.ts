import type { FeatureDescriptor } from '../kit/feature.ts';
import { cacheCodec } from './codec.ts';
import { Timer } from './env.ts';
import { CacheFeature } from './protocol.ts';

/** Caches in the memory of each member, with one load for all and confirmed invalidations. */
export const cacheFeature: FeatureDescriptor<CacheFeature> = {
  codecs: [cacheCodec],
  timers: Timer,
  create: (view, _shared, channels) => new CacheFeature(view, channels),
};
