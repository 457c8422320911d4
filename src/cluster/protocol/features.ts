/** The list of features, and the messages and events that follow from it. */
import type { Env } from '../../core/index.ts';
import { cacheFeature } from '../../features/cache/index.ts';
import { ChannelCodec } from '../../features/channel/codec.ts';
import type { Channels } from '../../features/channel/protocol.ts';
import type { EventOf, MessageOf } from '../../features/kit/feature.ts';
import { locksFeature } from '../../features/locks/index.ts';
import { queriesFeature } from '../../features/queries/index.ts';
import { runOnceFeature } from '../../features/run-once/index.ts';
import { sendFeature } from '../../features/send/index.ts';
import { stateFeature } from '../../features/state/index.ts';
import { topicsFeature } from '../../features/topics/index.ts';
import type { BaseMessage } from '../../membership/wire/messages.ts';

/** A restarted node restores them in this order. */
export const FEATURES = [
  stateFeature,
  topicsFeature,
  queriesFeature,
  sendFeature,
  cacheFeature,
  runOnceFeature,
  locksFeature,
];

/** Channels carry the messages of all features. */
export const channelCodec = new ChannelCodec(FEATURES.flatMap(({ codecs }) => codecs));

type AnyFeature = ReturnType<(typeof FEATURES)[number]['create']> | Channels;

export type FeatureMessage = MessageOf<AnyFeature>;
export type HearsayMessage = BaseMessage | FeatureMessage;
export type HearsayEvent = EventOf<AnyFeature>;
export type HearsayEnv = Env<HearsayMessage, HearsayEvent>;
