/** Public API of the package: `joinCluster` and its types. */
export { Cluster, Members, MemberState, OwnState, SharedMap } from '../api/index.ts';
export type { Closed, ClusterCounters, ClusterEvent } from '../api/index.ts';
export type { ClusterEventOf, ClusterEventType } from '../api/index.ts';
export type { Io, Program } from '../api/index.ts';
export type { EventStream, JoinClusterOptions, JoinRequest, Listener } from '../api/index.ts';
export type { Logger, Member, Overflow, Tuning } from '../api/index.ts';
export { Answers } from '../api/index.ts';
export type { Answer, AnswerError, QueryHandler, QueryOptions } from '../api/index.ts';
export type { QuerySummary, ReceivedQuery } from '../api/index.ts';
export type { Content, Json, MapChange, StateChange, WatchOptions } from '../api/index.ts';
export { Topic } from '../api/index.ts';
export type { ListenOptions, PublishOptions } from '../api/index.ts';
export type { TopicListener, TopicNotice, Trace, Traced, TraceNode } from '../api/index.ts';
export { Everywhere, Ring } from '../api/index.ts';
export type { EverywhereChange, MembersChange, MemberValue } from '../api/index.ts';
export type { MessageHandler, ReceivedMessage, SendOptions } from '../api/index.ts';
export type { RingMove, RingOptions, RunOnceOptions, WriteOptions } from '../api/index.ts';
export { ERROR_CODES, HearsayError, UsageError, type ErrorCode } from '../core/index.ts';
export type { Address, HostCounters, MessageCounts, NodeId, Status } from '../core/index.ts';
export type {
  Accusation,
  AskedHelper,
  ProtocolCounters,
  ProbeFailure,
  Preset,
  ProbePath,
  ProbeRecord,
  RunOnceResult,
  Streams,
  Tags,
  Undelivered,
  ZoneSummary,
} from '../designs/hearsay/index.ts';
export * from '../interop/index.ts';
export * from './join-cluster.ts';
export { liveIo } from './live-io.ts';
export { rotateKeys } from './rotate-keys.ts';
export type { RotatedKeys, RotateKeysOptions, RotationProgress } from '../api/key-rotation.ts';
export type { IdentityOptions, TlsOptions } from '../api/join-cluster-options.ts';
export type * from './deprecated.ts';
