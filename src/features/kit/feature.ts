/** What a feature is made of. `cluster/protocol/features.ts` lists all of them. */
import type { Env, Peer } from '../../core/index.ts';
import type {
  FeatureHandOver,
  FeatureHooks,
  MembershipEnv,
} from '../../membership/contract/env.ts';
import type { ProofOf } from '../../membership/identity/statements.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import type { Message } from '../../membership/wire/messages.ts';
import type { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import type { Queued } from '../channel/channel.ts';
import type { Instance } from '../channel/env.ts';
import type { Channels } from '../channel/protocol.ts';

/** The numbers that a feature owns, and how to create it. Numbers never change their meaning. */
export interface FeatureDescriptor<F extends Feature = Feature> {
  readonly codecs: readonly FeatureCodec<Message>[];
  readonly timers?: Readonly<Record<string, number>>;
  /** First bytes of its saved records, from 16 on. `content`: large values. */
  readonly records?: readonly (number | 'content')[];
  /** With identities, finds the items in its messages that members pass on for their author. */
  withProofs?(message: MessageOf<F>, proofOf: ProofOf): Message | undefined;
  /** Called on first use, so that an unused feature neither stores nor sends anything. */
  create(view: FeatureView, shared: ProcessSharedData, channels: Channels): F;
}

/** A feature's protocol on one node. Unused hooks can be omitted. */
export interface Feature extends Partial<Omit<FeatureHooks, 'startHandOver' | 'handleMessage'>> {
  /** @param waitedMs how long the message was delayed in a channel */
  handleMessage(env: MembershipEnv, from: Peer, message: Message, waitedMs?: number): void;
  /** Called when the channel to a member opens, closes or gains capacity. */
  handleChannelChange?(env: MembershipEnv, peer: Peer): void;
  /** Called with the queue of a channel whose member seems to be gone. Some may have arrived. */
  handleChannelDrop?(member: Instance, dropped: readonly Queued[]): void;
  startHandOver?(env: MembershipEnv): FeatureHandOver;
  /** Hands off nonessential data. `isDue` returns true once every feature's data is safe. */
  startLastHandOver?(isDue: () => boolean): FeatureHandOver | undefined;
}

export type MessageOf<F extends Feature> = Parameters<F['handleMessage']>[2];
export type EnvOf<F extends Feature> = Parameters<F['handleMessage']>[0];
/** Includes membership events. */
export type EventOf<F extends Feature> = F extends unknown
  ? EnvOf<F> extends Env<never, infer E>
    ? E
    : never
  : never;
