/** A member of the built package: encrypted, with default options. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Library from '../../src/entries/hearsay.ts';
import { until } from '../../test/systems/live/program-process.ts';
import { CALL_MS_MAX, WORKERS } from './workloads.ts';
import type { Call, Client, ClientOptions, Payload, Result } from './workloads.ts';

export async function connect({ address, secret }: ClientOptions): Promise<Client> {
  const load = createRequire(join(process.cwd(), 'package.json'));
  const { self, services } = await (load('hearsay') as typeof Library).joinCluster({
    name: String(process.pid),
    bind: '127.0.0.1:0',
    seeds: address === undefined ? [] : [address],
    secret,
  });
  return {
    address: self.address,
    async serve({ name, concurrency }, handler): Promise<void> {
      services.serve<Payload>(name, ({ payload }) => handler(payload), { concurrency });
    },
    async open({ name }): Promise<Call> {
      await until('all workers are listed', () => services.list(name).length === WORKERS);
      return (payload) => services.send<Result>(name, payload, { timeoutMs: CALL_MS_MAX });
    },
  };
}
