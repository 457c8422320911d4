/** What the two ways to fetch a value, `Batches` and `Downloads`, have in common. */
import type { Content, Crypto } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { StateEnv } from '../wire/env.ts';
import type { Offer } from './waiting-entries.ts';

export interface TransferParts {
  readonly view: FeatureView;
  readonly crypto: Crypto;
  readonly channels: Channels;
  readonly rejected: Record<'invalid-chunks' | 'unrequested-chunks', number>;
  readonly isNeeded: (env: StateEnv, offer: Offer) => boolean;
  readonly noteProgress: (now: number, offer: Offer) => void;
  readonly deliver: (env: StateEnv, offer: Offer, content: Content) => void;
  /** `isFinal`: so many members were asked that another attempt is no use. */
  readonly fail: (env: StateEnv, offer: Offer, isFinal: boolean) => void;
}

/** After this much silence, other members are asked for the same value. */
export const SLOW_MS = 1000;
/** After this much silence, a request has failed. Opening a connection may take 5 s. */
export const STALLED_MS = 6000;
