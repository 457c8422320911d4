/**
 * Exports of `hearsay/designs/heartbeat` in version 0.1.0. The type check fails if one is missing.
 */
export { type Fact, heartbeat, parcel } from '../../src/entries/designs/heartbeat.ts';
export {
  HEARTBEAT_DEFAULTS,
  type HeartbeatConfig,
  type HeartbeatMode,
  heartbeatConfig,
} from '../../src/systems/heartbeat/config.ts';
export {
  HEARTBEAT_MAX,
  type HeartbeatEvent,
  type HeartbeatMessage,
  type HeartbeatStatus,
  INCARNATION_MAX,
  NAME_BYTES_MAX,
  viewOf,
} from '../../src/systems/heartbeat/messages.ts';
export {
  type HeartbeatEnv,
  HeartbeatProtocol,
  Timer,
} from '../../src/systems/heartbeat/protocol.ts';
export { heartbeatCodec } from '../../src/systems/heartbeat/codec.ts';
