import type { FeatureDescriptor } from '../kit/feature.ts';
import { queryCodec } from './codec.ts';
import { Timer } from './env.ts';
import { QueryFeature } from './protocol.ts';
import { withQueryProof } from './signed-queries.ts';

/** Questions to many members, and their answers. */
export const queriesFeature: FeatureDescriptor<QueryFeature> = {
  codecs: [queryCodec],
  timers: Timer,
  withProofs: withQueryProof,
  create: (view, _shared, channels) => new QueryFeature(view, channels),
};
