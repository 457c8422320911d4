/** Building blocks: hearsay's own protocol. */
export { hearsay } from '../../cluster/protocol/index.ts';
export type { Accusation, ProbeFailure } from '../../membership/members/accusation.ts';
export type {
  MemberInfo,
  MemberUpdate,
  Streams,
  Tags,
} from '../../membership/members/member-info.ts';
export { memberInfoBytes } from '../../membership/wire/member-codec.ts';
export {
  LEAVE_TIMEOUT_MS,
  PRESETS,
  hearsayConfig,
  checkTags,
  checkZone,
  zoneProblem,
} from '../../membership/contract/config.ts';
export type { Preset, HearsayConfig } from '../../membership/contract/config.ts';
export type { HearsayEnv } from '../../cluster/protocol/features.ts';
export type { MembershipEnv } from '../../membership/contract/env.ts';
export type { BaseMessage } from '../../membership/wire/messages.ts';
export type { AnyStateMessage, StateEnv } from '../../features/state/wire/env.ts';
export type { SetChecksum } from '../../features/state/reconcile/reconciliation-set.ts';
export type { TopicEnv } from '../../features/topics/wire/env.ts';
export type { CacheMessage } from '../../features/cache/messages.ts';
export type { ChannelMessage } from '../../features/channel/messages.ts';
export type { LockMessage } from '../../features/locks/contract/env.ts';
export type { RunOnceFeature } from '../../features/run-once/protocol.ts';
export type { SendFeature } from '../../features/send/protocol.ts';
export type { RequestCounts, ProtocolCounters } from '../../membership/contract/counters.ts';
export { StateFeature } from '../../features/state/protocol.ts';
export type { VisibleEntry } from '../../features/state/large-values/available-values.ts';
export type { HearsayEvent } from '../../cluster/protocol/features.ts';
export type {
  Member,
  ProbePath,
  AskedHelper,
  MembershipEvent,
  Undelivered,
  IdentityEvent,
} from '../../membership/contract/events.ts';
export type { StateEvent } from '../../features/state/wire/env.ts';
export type { QueryEvent, QueryEnd, QueryCounts } from '../../features/queries/env.ts';
export type {
  TopicEvent,
  EventsDrained,
  PackPublished,
  ReceiverLags,
} from '../../features/topics/wire/env.ts';
export type { DirectEvent, DirectOutcome } from '../../features/send/env.ts';
export type { JobDecided, JobOutcome, RunOnceResult } from '../../features/run-once/env.ts';
export type {
  StateMessage,
  StateGossip,
  StateChecksum,
  StateEqual,
  StateSymbols,
  StateRequest,
  StateEntries,
  StateClockSkew,
  StateVersion,
  MapStatus,
} from '../../features/state/wire/messages.ts';
export type { ResourceCounts } from '../../membership/usage.ts';
export type { HearsayMessage, FeatureMessage } from '../../cluster/protocol/features.ts';
export type {
  MembershipMessage,
  PacketMessage,
  StreamMessage,
  Ping,
  Ack,
  PingRequest,
  Nack,
  Gossip,
  StreamPing,
  Join,
  JoinReply,
  PushPullRequest,
  PushPullState,
} from '../../membership/wire/messages.ts';
export type { ProbeAnswer, ProbeRecord } from '../../membership/swim/probe-records.ts';
export { OWN_PREFIX } from '../../features/kit/payload.ts';
export { QueryFeature } from '../../features/queries/protocol.ts';
export type { OwnAnswer, QueriesCounts } from '../../features/queries/protocol.ts';
export { checkQueryName } from '../../features/queries/sent-queries.ts';
export type { QuerySpec } from '../../features/queries/sent-queries.ts';
export {
  isOfQueries,
  QUERY_BYTES_MAX,
  QUERY_NAME_BYTES_MAX,
  QUERY_MS_MAX,
} from '../../features/queries/messages.ts';
export { NO_RANGE, isWithin } from '../../features/kit/fan-out-tree.ts';
export { NO_VALUE } from '../../features/kit/payload.ts';
export type {
  QueryId,
  QueryMessage,
  Query,
  QueryAck,
  QueryAnswer,
  QueryOutcome,
  Refusal,
} from '../../features/queries/messages.ts';
export { isDirect } from '../../features/channel/messages.ts';
export type {
  Batch as DirectFragments,
  ChannelDial as DirectDial,
  DirectMessage,
} from '../../features/channel/messages.ts';
export type { Range } from '../../features/kit/fan-out-tree.ts';
export {
  DIRECT_BYTES_MAX,
  DIRECT_NAME_BYTES_MAX,
  DIRECT_MS_MAX,
} from '../../features/send/messages.ts';
export type { DirectHeader, ReplyKind, Fragment } from '../../features/send/messages.ts';
export {
  isOfVoting,
  JOB_KEY_BYTES_MAX,
  VOTERS_MAX,
  VOTERS_BYTES_MAX,
  VOTE_MS,
} from '../../features/run-once/messages.ts';
export type {
  VoteMessage,
  Ticket,
  Vote,
  VoteRequest,
  VoteReply,
} from '../../features/run-once/messages.ts';
export { isFeatureRecord } from '../../membership/contract/saved-records.ts';
export { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
export { isOfTopics } from '../../features/topics/wire/messages.ts';
export type {
  TopicMessage,
  TopicLink,
  LinkStep,
  TopicFlow,
  TopicFanOut,
  EventRun,
  LinkNote,
  EventRange,
  TopicFetchReply,
  TopicDigest,
  TopicFetch,
  FetchRange,
  LogRangeRequest,
  LogRange,
} from '../../features/topics/wire/messages.ts';
export { checkTopic, EMPTY_KEY } from '../../features/topics/events/published-event.ts';
export type { PublishedEvent } from '../../features/topics/events/published-event.ts';
export {
  encodeTraceQuestion,
  decodeTraceQuestion,
  encodeTraceReport,
  decodeTraceReport,
  TRACE_QUERY,
} from '../../features/topics/trace/trace-report.ts';
export type { TraceReport, TraceQuestion } from '../../features/topics/trace/trace-report.ts';
export type { Traced } from '../../features/topics/trace/traced-events.ts';
export { TopicFeature } from '../../features/topics/protocol.ts';
export { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';
export { checkIdentity, faultText, grantOf, periodFault } from '../../membership/trust/trust.ts';
export type {
  AllowedMember,
  Identity,
  Trust,
  TrustChange,
  TrustedKey,
} from '../../membership/trust/trust.ts';
export {
  FULL_ROLE,
  CERTIFICATE_BYTES_MAX,
  NO_EXPIRY_MS,
  issueCertificate,
  isIssuedBy,
  encodeCertificate,
  decodeCertificate,
  decodePresented,
} from '../../membership/trust/certificate.ts';
export type { Role, NamedKey, Grant, Certificate } from '../../membership/trust/certificate.ts';
export { IDENTITY_FAULTS, rejectionReason } from '../../membership/trust/identity-faults.ts';
export type { IdentityFault } from '../../membership/trust/identity-faults.ts';
export { simulatedIdentity } from '../../membership/trust/simulated-identity.ts';
export type { ZoneSummary } from '../../membership/zones/zones.ts';

export type {
  /** @deprecated Use `MemberInfo`. */ MemberInfo as Fact,
  /** @deprecated Use `MemberUpdate`. */ MemberUpdate as News,
} from '../../membership/members/member-info.ts';
export type {
  /** @deprecated Use `ProbeFailure`. */ ProbeFailure as Met,
} from '../../membership/members/accusation.ts';
export type {
  /** @deprecated Use `StateEvent`. */ StateEvent as DataEvent,
} from '../../features/state/wire/env.ts';
export type {
  /** @deprecated Use `TopicEvent`. */ TopicEvent as Told,
} from '../../features/topics/wire/env.ts';
export {
  /** @deprecated Use `QueryFeature`. */ QueryFeature as Queries,
} from '../../features/queries/protocol.ts';
export type {
  /** @deprecated Use `QuerySpec`. */ QuerySpec as Question,
} from '../../features/queries/sent-queries.ts';
export {
  /** @deprecated Use `StateFeature`. */ StateFeature as Data,
} from '../../features/state/protocol.ts';
export type {
  /** @deprecated Use `VisibleEntry`. */ VisibleEntry as Shown,
} from '../../features/state/large-values/available-values.ts';
export {
  /** @deprecated Use `TopicFeature`. */ TopicFeature as Topics,
} from '../../features/topics/protocol.ts';
export type {
  /** @deprecated Use `ProtocolCounters`. */ ProtocolCounters as HearsayCounts,
  /** @deprecated Use `RequestCounts`. */ RequestCounts as Asked,
} from '../../membership/contract/counters.ts';
export type {
  /** @deprecated Use `FeatureMessage`. */ FeatureMessage as PartMessage,
} from '../../cluster/protocol/features.ts';
export type {
  /** @deprecated Use `JoinReply`. */ JoinReply as Admit,
  /** @deprecated Use `PushPullRequest`. */ PushPullRequest as Sync,
  /** @deprecated Use `PushPullState`. */ PushPullState as Page,
  /** @deprecated Use `StreamPing`. */ StreamPing as Probe,
} from '../../membership/wire/messages.ts';
export {
  /** @deprecated Use `ProcessSharedData`. */ ProcessSharedData as HearsayShared,
} from '../../membership/contract/process-shared-data.ts';
export type {
  /** @deprecated Use `ResourceCounts`. */ ResourceCounts as Load,
} from '../../membership/usage.ts';
export {
  /** @deprecated Use `memberInfoBytes`. */ memberInfoBytes as factBytes,
} from '../../membership/wire/member-codec.ts';
export type {
  /** @deprecated Use `PublishedEvent`. */ PublishedEvent as Publication,
} from '../../features/topics/events/published-event.ts';
export type {
  /** @deprecated Use `QueryAck`. */ QueryAck as QueryReceipt,
  /** @deprecated Use `QueryOutcome`. */ QueryOutcome as Verdict,
} from '../../features/queries/messages.ts';
export type {
  /** @deprecated Use `MapStatus`. */ MapStatus as Memory,
  /** @deprecated Use `StateChecksum`. */ StateChecksum as DataCompare,
  /** @deprecated Use `StateClockSkew`. */ StateClockSkew as DataAhead,
  /** @deprecated Use `StateEntries`. */ StateEntries as DataPage,
  /** @deprecated Use `StateEqual`. */ StateEqual as DataAgree,
  /** @deprecated Use `StateGossip`. */ StateGossip as DataGossip,
  /** @deprecated Use `StateMessage`. */ StateMessage as DataMessage,
  /** @deprecated Use `StateRequest`. */ StateRequest as DataAsk,
  /** @deprecated Use `StateSymbols`. */ StateSymbols as DataSymbols,
  /** @deprecated Use `StateVersion`. */ StateVersion as DataWord,
} from '../../features/state/wire/messages.ts';
export type {
  /** @deprecated Use `EventRange`. */ EventRange as Span,
  /** @deprecated Use `EventRun`. */ EventRun as Run,
  /** @deprecated Use `FetchRange`. */ FetchRange as Wanted,
  /** @deprecated Use `LinkNote`. */ LinkNote as Note,
  /** @deprecated Use `LogRange`. */ LogRange as TopicWord,
  /** @deprecated Use `LogRangeRequest`. */ LogRangeRequest as TopicDoubt,
  /** @deprecated Use `TopicFetch`. */ TopicFetch as TopicWant,
  /** @deprecated Use `TopicFetchReply`. */ TopicFetchReply as TopicPage,
} from '../../features/topics/wire/messages.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
