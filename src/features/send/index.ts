import type { FeatureDescriptor } from '../kit/feature.ts';
import { fragmentCodec } from './codec.ts';
import { Timer } from './env.ts';
import { SendFeature } from './protocol.ts';

/** Messages to one member, and their replies. */
export const sendFeature: FeatureDescriptor<SendFeature> = {
  codecs: [fragmentCodec],
  timers: Timer,
  create: (view, _shared, channels) => new SendFeature(view, channels),
};
