import type { Book } from '../../core/index.ts';
import { dynamo } from '../../systems/dynamo/index.ts';
import { dynamoConfig, type DynamoConfig } from '../../systems/dynamo/config.ts';
import type { DynamoEvent, DynamoMessage } from '../../systems/dynamo/messages.ts';
import type { DynamoProtocol } from '../../systems/dynamo/protocol.ts';
import type { DesignAdapter } from './adapter.ts';

export const dynamoAdapter: DesignAdapter<
  DynamoConfig,
  DynamoMessage,
  DynamoEvent,
  Book,
  DynamoProtocol
> = {
  design: dynamo,
  config: (name, seeds, tuning) => dynamoConfig({ name, seeds, ...tuning.dynamo }),

  introduce(hosts, known = hosts) {
    const changes = known.map((host) => host.call((protocol) => protocol.ownEntry));
    for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, changes));
  },

  live: (protocol) => protocol.live,
  rounds: (protocol) => protocol.rounds,
};
