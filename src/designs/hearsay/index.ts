/** The hearsay design: SWIM membership, with state, events and queries on top. */
import type { Design } from '../../core/index.ts';
import { hearsayCodec } from './codec.ts';
import type { HearsayConfig } from './config.ts';
import type { HearsayEvent } from './events.ts';
import { bindNodeId } from './identity/statements.ts';
import type { HearsayMessage } from './messages.ts';
import { HearsayProtocol } from './protocol.ts';
import { ProcessSharedData } from './process-shared-data.ts';

export const hearsay: Design<
  HearsayConfig,
  HearsayMessage,
  HearsayEvent,
  ProcessSharedData,
  HearsayProtocol
> = {
  name: 'hearsay',
  share: (book, crypto) => new ProcessSharedData(book, crypto),
  codec: hearsayCodec,
  create: (config, shared, saved) => new HearsayProtocol(config, shared, saved),
  nodeIdFor: ({ identity, name }, drawn) => (identity ? bindNodeId(name, drawn) : drawn),
  bury: (protocol) => protocol.dispose(),
};

export type {
  Accusation,
  MemberInfo,
  ProbeFailure,
  MemberUpdate,
  Streams,
  Tags,
} from '../../blocks/membership/index.ts';
export { memberInfoBytes } from './wire/member-codec.ts';
export * from './config.ts';
export type { HearsayEnv } from './env.ts';
export type { RequestCounts, ProtocolCounters } from './membership/counters.ts';
export { StateFeature } from './features/state/state-feature.ts';
export type { VisibleEntry } from './features/state/available-values.ts';
export * from './events.ts';
export * from './wire/state-messages.ts';
export type { ResourceCounts } from './usage.ts';
export * from './messages.ts';
export type { ProbeAnswer, ProbeRecord } from './probing/probe-records.ts';
export {
  OWN_PREFIX,
  type OwnAnswer,
  QueryFeature,
  type QueriesCounts,
} from './features/queries/query-feature.ts';
export { checkQueryName, type QuerySpec } from './features/queries/sent-queries.ts';
export * from './wire/query-messages.ts';
export * from './wire/direct-messages.ts';
export * from './wire/vote-messages.ts';
export { isFeatureRecord } from './membership/saved-records.ts';
export { HearsayProtocol } from './protocol.ts';
export * from './wire/topic-messages.ts';
export { checkTopic, EMPTY_KEY, type PublishedEvent } from './wire/published-event.ts';
export * from './wire/trace-report.ts';
export type { Traced } from './features/topics/traced-events.ts';
export { TopicFeature } from './features/topics/topic-feature.ts';
export { ProcessSharedData } from './process-shared-data.ts';
export * from './deprecated.ts';
export { checkIdentity, faultText, grantOf, periodFault } from './trust.ts';
export type { AllowedMember, Identity, Trust, TrustChange, TrustedKey } from './trust.ts';
export * from './wire/certificate.ts';
export * from './wire/identity-faults.ts';
export { simulatedIdentity } from './identity/simulated-identity.ts';
export type { ZoneSummary } from './membership/zones.ts';
