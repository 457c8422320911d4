/** The protocol object of one node: membership, with all features. */
import type { HeldEntry, LogRecord, Membership, Protocol } from '../../core/index.ts';
import type { Feature, FeatureDescriptor } from '../../features/kit/feature.ts';
import { queriesFeature } from '../../features/queries/index.ts';
import type { QueryFeature } from '../../features/queries/protocol.ts';
import { runOnceFeature } from '../../features/run-once/index.ts';
import type { RunOnceFeature } from '../../features/run-once/protocol.ts';
import { sendFeature } from '../../features/send/index.ts';
import type { SendFeature } from '../../features/send/protocol.ts';
import { stateFeature } from '../../features/state/index.ts';
import type { StateFeature } from '../../features/state/protocol.ts';
import { topicsFeature } from '../../features/topics/index.ts';
import type { TopicFeature } from '../../features/topics/protocol.ts';
import type { HearsayConfig } from '../../membership/contract/config.ts';
import type { ProtocolCounters } from '../../membership/contract/counters.ts';
import type { Identity, TrustChange } from '../../membership/trust/trust.ts';
import type { Tags } from '../../membership/members/member-info.ts';
import type { MissingProcess } from '../../membership/list/missing-process.ts';
import type { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';
import { MembershipProtocol } from '../../membership/protocol.ts';
import { fitInline } from '../../membership/wire/tags.ts';
import { BEAT_MS, untilBeat } from '../../membership/contract/beat.ts';
import { hearsayCodec } from './codec.ts';
import { FeatureSet, withProofs } from './feature-set.ts';
import type { FeatureMessage, HearsayEnv, HearsayEvent, HearsayMessage } from './features.ts';

export class HearsayProtocol
  extends MembershipProtocol<FeatureMessage>
  implements Protocol<HearsayMessage, HearsayEvent>, Membership
{
  #features: FeatureSet | undefined;

  constructor(config: HearsayConfig, shared: ProcessSharedData, saved: Iterable<LogRecord> = []) {
    super(config, shared, saved, () => ({ codec: hearsayCodec(shared), withProofs }));
  }

  /** Returns a feature, and creates it on first use. */
  feature<F extends Feature>(descriptor: FeatureDescriptor<F>): F {
    return this.useFeatures().use(descriptor);
  }

  // Short forms of `feature`, for scenarios. A new feature needs none.

  get data(): StateFeature {
    return this.feature(stateFeature);
  }

  get topics(): TopicFeature {
    return this.feature(topicsFeature);
  }

  get queries(): QueryFeature {
    return this.feature(queriesFeature);
  }

  get direct(): SendFeature {
    return this.feature(sendFeature);
  }

  get voting(): RunOnceFeature {
    return this.feature(runOnceFeature);
  }

  /** Fetches the cluster's state and map, then emits `synced`. Call it before joining. */
  startInitialSync(env: HearsayEnv): void {
    if (!this.progress.isSyncing)
      this.data.startInitialSync(env, this.startSyncing(env, this.data.hasSavedMap));
  }

  /** True while the initial sync waits for a process that discovery listed before this one. */
  get awaitsEarlierProcess(): boolean {
    const { candidates, missing, progress } = this;
    if (!progress.isSyncing || candidates === undefined) return false;
    return missing.some(({ isEarlier }) => isEarlier) || candidates.earlierMembers.length > 0;
  }

  /**
   * True while the member list or the members' state may be partial, although nothing has failed.
   * A restarted seed starts a cluster, and can't know of the old one until its members reconnect.
   */
  isViewPartial(now: number): boolean {
    const { config, phases, progress, self } = this.view;
    if (!progress.hasJoined || progress.isSyncing) return true;
    if (this.data.hasCopy || now >= self.startedMs + 2 * config.reconnectIntervalMs) return false;
    // Those that joined through this node have announced themselves. Others are older than it.
    const others = [...this.view.liveMembers()].filter(({ name }) => name !== self.name);
    return others.length === 0 || others.some(({ peer }) => phases.of(peer) === undefined);
  }

  /** Processes that are running but aren't live members in this node's view. */
  get missing(): readonly MissingProcess[] {
    return this.candidates?.missing ?? [];
  }

  /** Delay that aligns other periodic work with the probes, so they share a wake-up. */
  untilBeat(now: number): number {
    return untilBeat(this.view.beatMs, now, BEAT_MS);
  }

  /** Also removes the entries that are no longer trusted. */
  override setIdentity(env: HearsayEnv, identity: Identity): TrustChange {
    const { members } = super.setIdentity(env, identity);
    return { members, mapEntries: this.#features?.use(stateFeature).handleTrustChange(env) ?? 0 };
  }

  override get counts(): ProtocolCounters {
    const topics = this.#features?.find(topicsFeature);
    if (topics === undefined) return super.counts;
    const { published, delivered, payloads, duplicates, gaps } = topics.counters;
    const sent = payloads.eager + payloads.retransmit + payloads.fetch + payloads.replay;
    return { ...super.counts, events: { published, delivered, sent, duplicates, gaps } };
  }

  heldData(): Iterable<HeldEntry> {
    return this.#features?.find(stateFeature)?.heldEntries() ?? [];
  }

  protected override useFeatures(): FeatureSet {
    if (this.#features === undefined) {
      this.#features = new FeatureSet(this.view, this.shared, this.gate);
      this.view.features = this.#features;
    }
    return this.#features;
  }

  protected override publishLargeTags(env: HearsayEnv, tags: Tags): void {
    if (this.#features !== undefined || !fitInline(tags)) this.data.setTags(env, tags);
  }
}
