export { serfCodec, updateBytes } from '../../systems/serf/codec.ts';
export { SERF_PRESETS, SERF_DEFAULTS, serfConfig } from '../../systems/serf/config.ts';
export type { SerfConfig } from '../../systems/serf/config.ts';
export type { SerfEnv } from '../../systems/serf/env.ts';
export type {
  SerfUpdate,
  MemberRecord,
  UserEvent,
  SerfQuery,
  SerfQueryAnswer,
  SerfClocks,
  SerfState,
  PushedMember,
  SerfMessage,
  SerfEvent,
} from '../../systems/serf/messages.ts';
export { SerfProtocol } from '../../systems/serf/protocol.ts';
export { serf } from '../../systems/serf/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
