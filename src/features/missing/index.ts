import type { FeatureDescriptor } from '../kit/feature.ts';
import { Timer } from './env.ts';
import { MissingFeature } from './protocol.ts';

/** The processes that discovery shows, but that are no live members. It has no messages. */
export const missingFeature: FeatureDescriptor<MissingFeature> = {
  codecs: [],
  timers: Timer,
  create: (view) => new MissingFeature(view),
};
