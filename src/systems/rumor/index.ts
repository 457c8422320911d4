/** One piece of news among nodes that all know each other. */
import type { Design } from '../../core/index.ts';
import { AllNodes } from './all-nodes.ts';
import { rumorCodec } from './codec.ts';
import type { RumorConfig } from './config.ts';
import type { RumorEvent, RumorMessage } from './messages.ts';
import { RumorProtocol } from './protocol.ts';

export const rumor: Design<RumorConfig, RumorMessage, RumorEvent, AllNodes, RumorProtocol> = {
  name: 'rumor',
  share: (book) => new AllNodes(book),
  codec: () => rumorCodec,
  create: (config, nodes) => new RumorProtocol(config, nodes),
};
