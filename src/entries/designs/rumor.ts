export { rumorCodec } from '../../systems/rumor/codec.ts';
export { RUMOR_MODES, RUMOR_DEFAULTS, rumorConfig } from '../../systems/rumor/config.ts';
export type { RumorMode, RumorConfig } from '../../systems/rumor/config.ts';
export type { RumorMessage, RumorEvent } from '../../systems/rumor/messages.ts';
export { type RumorEnv, RumorProtocol } from '../../systems/rumor/protocol.ts';
export { rumor } from '../../systems/rumor/protocol.ts';
