/** Client for the agent's HTTP API, for Node.js and browsers. */
export type {
  AgentInfo,
  IdentityInfo,
  DataDirInfo,
  CommandCounts,
} from '../agent/client/agent-info.ts';
export type {
  HistoryEntry,
  NamedHistoryEntry,
  HistoryEvent,
  RecordedView,
  RecordedStatus,
  Expiry,
} from '../cluster/events/history-entry.ts';
export { HearsayClient } from '../agent/client/hearsay-client.ts';
export type { AgentEventsOptions, DataScope } from '../agent/client/hearsay-client.ts';
export type {
  ListedMember,
  MemberDetails,
  MissingProcess,
  JsonContent,
  ListedEntry,
  WatchNotice,
  AgentEvent,
  QueryNotice,
  QueryRequest,
  PublishRequest,
  TraceRequest,
  FollowNotice,
  TagsChanged,
  KeyChanged,
  Access,
  RotationNotice,
  LockReport,
  ListedLock,
} from '../agent/client/messages.ts';
export { BYTES_TYPE } from '../agent/client/media-types.ts';
export type { Disconnected, HearsayClientOptions } from '../agent/client/agent-connection.ts';
export type { FetchLike, FetchOptions, FetchResponse, FetchReader } from '../agent/client/fetch.ts';
export type { Lease } from '../features/locks/api/lock-queue.ts';
export type { LockInfo, LockStatus } from '../features/locks/api/lock-node.ts';
export type { LockOptions } from '../agent/client/remote-lock.ts';
export type { Trace, TraceNode } from '../features/topics/api/trace.ts';
export type { Traced } from '../features/topics/trace/traced-events.ts';
export { HearsayError, UsageError, type ErrorCode } from '../core/errors.ts';
export type { Aggregate } from '../features/state/api/everywhere.ts';
export type { ServiceInstance } from '../features/services/instance.ts';
export type {
  CallReport,
  OpenCall,
  SkillCalls,
  SkillInstance,
  SkillReport,
  SkillTrouble,
  Unanswered,
} from '../agent/client/calls/call-report.ts';
export type { Shortage, SlotFigures, WaitFigures } from '../features/services/calls/report.ts';
export type { JsonLike } from '../features/kit/sendable.ts';
export type { ListedKey } from '../core/transport/keyring.ts';
export type { Direction, ImpairmentSettings } from '../core/network/impairment-settings.ts';
export type { CutMode } from '../core/network/partitions.ts';
export type {
  ClusterStatus,
  CommonTag,
  FlappingMember,
  MemberGroup,
  ServiceCounts,
  StatusCounts,
  TagCounts,
} from '../agent/client/status/cluster-status.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';
