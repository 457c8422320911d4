/** Members of the built package: encrypted, with default options. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Library from '../../src/entries/hearsay.ts';
import { STREAM_MS_MAX, STREAMS_MAX, tokensOf } from './tokens.ts';
import type { Client, ClientOptions, Prompt, Token } from './tokens.ts';

export const client: Client = {
  async produce(options) {
    const { self, services } = await joinWith(options);
    services.serve<Prompt>(
      'write',
      async function* ({ payload }) {
        for (const token of tokensOf(payload)) yield token;
      },
      { concurrency: STREAMS_MAX },
    );
    return self.address;
  },

  async connect(options) {
    const { services } = await joinWith(options);
    return async (prompt, receive) => {
      const tokens = services.stream<Token>('write', prompt, { timeoutMs: STREAM_MS_MAX });
      for await (const token of tokens) receive(token);
    };
  },
};

function joinWith({ address, secret }: ClientOptions): Promise<Library.Cluster> {
  const load = createRequire(join(process.cwd(), 'package.json'));
  return (load('hearsay') as typeof Library).joinCluster({
    name: String(process.pid),
    bind: '127.0.0.1:0',
    seeds: address === undefined ? [] : [address],
    secret,
  });
}
