import type { MemberEntry } from '../../systems/heartbeat/messages.ts';
import { splitIntoMessages } from '../../systems/heartbeat/codec.ts';

export { heartbeatCodec, splitIntoMessages } from '../../systems/heartbeat/codec.ts';
export { HEARTBEAT_DEFAULTS, heartbeatConfig } from '../../systems/heartbeat/config.ts';
export type { HeartbeatConfig, HeartbeatMode } from '../../systems/heartbeat/config.ts';
export { NAME_BYTES_MAX } from '../../core/check-config.ts';
export { INCARNATION_MAX, HEARTBEAT_MAX, viewOf } from '../../systems/heartbeat/messages.ts';
export type {
  MemberEntry,
  HeartbeatStatus,
  HeartbeatMessage,
  HeartbeatEvent,
} from '../../systems/heartbeat/messages.ts';
export { type HeartbeatEnv, Timer, HeartbeatProtocol } from '../../systems/heartbeat/protocol.ts';
export { heartbeat } from '../../systems/heartbeat/protocol.ts';

/** @deprecated Use `MemberEntry`. */
export type Fact = MemberEntry;
/** @deprecated Use `splitIntoMessages`. */
export const parcel = splitIntoMessages;

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
