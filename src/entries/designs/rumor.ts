export { rumorCodec } from '../../systems/rumor/codec.ts';
export { RUMOR_MODES, RUMOR_DEFAULTS, rumorConfig } from '../../systems/rumor/config.ts';
export type { RumorMode, RumorConfig } from '../../systems/rumor/config.ts';
export type { RumorMessage, RumorEvent } from '../../systems/rumor/messages.ts';
export type { AllNodes } from '../../systems/rumor/all-nodes.ts';
export { type RumorEnv, RumorProtocol } from '../../systems/rumor/protocol.ts';
export { rumor } from '../../systems/rumor/protocol.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from '../core.ts';
