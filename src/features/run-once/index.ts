import type { FeatureDescriptor } from '../kit/feature.ts';
import { voteCodec } from './codec.ts';
import { Timer } from './env.ts';
import { RunOnceFeature } from './protocol.ts';
import { VOTE_RECORD } from './voter.ts';

/** Jobs that run on at most one member. */
export const runOnceFeature: FeatureDescriptor<RunOnceFeature> = {
  codecs: [voteCodec],
  timers: Timer,
  records: [VOTE_RECORD],
  create: (view, _shared, channels) => new RunOnceFeature(view, channels),
};
