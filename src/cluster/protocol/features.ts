/**
 * All features of a node. Each of them is created on first use, by a command, a message or saved
 * records, so that a node that only needs membership neither stores nor sends anything for them.
 */
import type { HeldEntry, ResourceUsage, LogRecord, Peer, SendFailure } from '../../core/index.ts';
import { StateFeature } from '../../features/state/protocol.ts';
import { isStateRecord } from '../../features/state/saved-entries.ts';
import type { Member } from '../../membership/events.ts';
import type { FeatureMessage } from '../../membership/messages.ts';
import type { Feature } from '../../features/kit/feature.ts';
import type { FeatureHandOver, HearsayEnv } from './env.ts';
import { QueryFeature } from '../../features/queries/protocol.ts';
import { isOfQueries } from '../../features/queries/messages.ts';
import type { ProcessSharedData } from '../../membership/process-shared-data.ts';
import {
  decodeTraceQuestion,
  encodeTraceReport,
  TRACE_QUERY,
} from '../../features/topics/trace/trace-report.ts';
import { isOfTopics } from '../../features/topics/messages.ts';
import { TopicFeature } from '../../features/topics/protocol.ts';
import type { EventCounters } from '../../membership/counters.ts';
import type { MembershipView } from '../../membership/members/membership-view.ts';
import { isDirect } from '../../features/send/messages.ts';
import { isOfVoting } from '../../features/run-once/messages.ts';
import { DirectFeature } from '../../features/send/protocol.ts';
import { isVoteRecord } from '../../features/run-once/voter.ts';
import { VotingFeature } from '../../features/run-once/protocol.ts';

export class Features {
  readonly #view: MembershipView;
  readonly #shared: ProcessSharedData;
  readonly #created: Feature<never>[] = [];
  #data: StateFeature | undefined;
  #queries: QueryFeature | undefined;
  #topics: TopicFeature | undefined;
  #direct: DirectFeature | undefined;
  #voting: VotingFeature | undefined;

  constructor(view: MembershipView, shared: ProcessSharedData) {
    this.#view = view;
    this.#shared = shared;
    view.listener = this;
  }

  get data(): StateFeature {
    return (this.#data ??= this.#add(new StateFeature(this.#view, this.#shared)));
  }

  get queries(): QueryFeature {
    if (this.#queries !== undefined) return this.#queries;
    const queries = this.#add(new QueryFeature(this.#view));
    queries.provide(TRACE_QUERY, (_env, payload) => {
      const request = decodeTraceQuestion(payload);
      const report = request && this.#topics?.traceReport(request);
      return report && encodeTraceReport(report);
    });
    this.#queries = queries;
    return queries;
  }

  get topics(): TopicFeature {
    return (this.#topics ??= this.#add(new TopicFeature(this.#view)));
  }

  get direct(): DirectFeature {
    return (this.#direct ??= this.#add(new DirectFeature(this.#view)));
  }

  get voting(): VotingFeature {
    return (this.#voting ??= this.#add(new VotingFeature(this.#view)));
  }

  get eventCounters(): EventCounters | undefined {
    if (this.#topics === undefined) return undefined;
    const { published, delivered, payloads, duplicates, gaps } = this.#topics.counters;
    const { eager, retransmit, fetch, replay } = payloads;
    return { published, delivered, sent: eager + retransmit + fetch + replay, duplicates, gaps };
  }

  /**
   * Restores what features saved before a restart.
   *
   * @param absentMs time since this node last ran
   */
  start(env: HearsayEnv, records: readonly LogRecord[], absentMs: number): void {
    const stateRecords = records.filter(isStateRecord);
    if (stateRecords.length > 0) this.data.restore(env, stateRecords, absentMs);
    const votes = records.filter(isVoteRecord);
    if (votes.length > 0) this.voting.voter.restore(env, votes);
  }

  handleMessage(env: HearsayEnv, from: Peer, message: FeatureMessage): void {
    if (isOfQueries(message)) this.queries.handleMessage(env, from, message);
    else if (isOfTopics(message)) this.topics.handleMessage(env, from, message);
    else if (isDirect(message)) this.direct.handleMessage(env, from, message);
    else if (isOfVoting(message)) this.voting.handleMessage(env, from, message);
    else this.data.handleMessage(env, from, message);
  }

  startHandOver(env: HearsayEnv): FeatureHandOver[] {
    return this.#created.flatMap((feature) => feature.startHandOver?.(env) ?? []);
  }

  handleJoined(env: HearsayEnv): void {
    for (const feature of this.#created) feature.handleJoined?.(env);
  }

  handleTimer(env: HearsayEnv, timer: number, arg: number): void {
    for (const feature of this.#created) if (feature.handleTimer(env, timer, arg)) return;
  }

  handleSendFailure(env: HearsayEnv, peer: Peer, token: number, why: SendFailure): void {
    for (const feature of this.#created) feature.handleSendFailure?.(env, peer, token, why);
  }

  handleMemberChange(env: HearsayEnv, before: Member | undefined, after: Member | undefined): void {
    for (const feature of this.#created) feature.handleMemberChange?.(env, before, after);
  }

  forgetAll(env: HearsayEnv): void {
    for (const feature of this.#created) feature.forgetAll?.(env);
  }

  syncWith(env: HearsayEnv, to: Peer, isJoining: boolean): void {
    for (const feature of this.#created) feature.syncWith?.(env, to, isJoining);
  }

  removeExpired(env: HearsayEnv): void {
    for (const feature of this.#created) feature.removeExpired?.(env);
  }

  resourceUsage(): ResourceUsage[] {
    return this.#created.flatMap((feature) => feature.resourceUsage());
  }

  rejectionCounts(): Record<string, number> {
    const all: Record<string, number> = {};
    for (const feature of this.#created) Object.assign(all, feature.rejectionCounts());
    return all;
  }

  heldEntries(): Iterable<HeldEntry> {
    return this.#data?.heldEntries() ?? [];
  }

  *snapshot(): Generator<LogRecord> {
    for (const feature of this.#created) yield* feature.snapshot?.() ?? [];
  }

  #add<P extends Feature<never>>(feature: P): P {
    this.#created.push(feature);
    return feature;
  }
}
