import type { FeatureDescriptor } from '../kit/feature.ts';
import { directCodec } from './codec.ts';
import { Timer } from './env.ts';
import { SendFeature } from './protocol.ts';

/** Messages to one member, and their replies. */
export const sendFeature: FeatureDescriptor<SendFeature> = {
  codecs: [directCodec],
  timers: Timer,
  create: (view) => new SendFeature(view),
};
