/** The hearsay design: SWIM membership, with state, events and queries on top. */
import type { Design } from '../../core/index.ts';
import { hearsayCodec } from './codec.ts';
import type { HearsayConfig } from '../../membership/contract/config.ts';
import type { HearsayEvent, HearsayMessage } from './features.ts';
import { bindNodeId } from '../../membership/identity/statements.ts';
import { HearsayProtocol } from './protocol.ts';
import { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';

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
