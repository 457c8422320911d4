import type { FeatureDescriptor } from '../kit/feature.ts';
import { topicCodec } from './wire/codec.ts';
import { Timer } from './wire/env.ts';
import { TopicFeature } from './protocol.ts';
import { withEventProofs } from './wire/signed-events.ts';

/** Events for all members, in the order of their publisher. */
export const topicsFeature: FeatureDescriptor<TopicFeature> = {
  codecs: [topicCodec],
  timers: Timer,
  withProofs: withEventProofs,
  create: (view, _shared, channels) => new TopicFeature(view, channels),
};
