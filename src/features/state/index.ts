import type { FeatureDescriptor } from '../kit/feature.ts';
import { stateCodec } from './wire/codec.ts';
import { Timer } from './wire/env.ts';
import { batchCodec, chunkCodec } from './large-values/codec.ts';
import { lockedCodec } from './locked/codec.ts';
import { mailCodec } from './mail/codec.ts';
import { StateFeature } from './protocol.ts';
import { replicaCodec } from './replicas/codec.ts';
import { STATE_RECORDS } from './wire/saved-entries.ts';
import { withEntryProofs } from './wire/signed-entries.ts';

/** Keys and values of each member, and the map that all members write. */
export const stateFeature: FeatureDescriptor<StateFeature> = {
  codecs: [stateCodec, mailCodec, chunkCodec, batchCodec, replicaCodec, lockedCodec],
  timers: Timer,
  records: STATE_RECORDS,
  withProofs: withEntryProofs,
  create: (view, shared, channels) => new StateFeature(view, shared, channels),
};
