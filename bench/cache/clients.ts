/** The caches that are compared, each set up as its manual suggests. */
import type { Cluster } from '../../src/entries/hearsay.ts';
import { importOtherCache } from '../../test/adapters/other-caches.ts';

export interface Row {
  /** Start of its load, by the clock that all processes of a machine share. */
  readonly atMs: number;
}

export interface Client {
  getOrLoad(key: string, load: () => Promise<Row>): Promise<Row>;
  delete(key: string): Promise<unknown>;
}

export const CLIENTS = {
  hearsay: async (cluster: Cluster): Promise<Client> =>
    cluster.cache<Row>('rows', { ttlMs: TTL_MS }),

  async 'Keyv on Redis'(_: unknown, url: string): Promise<Client> {
    const keyv = (await importOtherCache<KeyvRedis>('@keyv/redis')).createKeyv(url);
    return {
      async getOrLoad(key, load) {
        let row = await keyv.get(key);
        if (row === undefined) await keyv.set(key, (row = await load()), TTL_MS);
        return row;
      },
      delete: (key) => keyv.delete(key),
    };
  },

  async bentocache(_: Cluster, url: string): Promise<Client> {
    const { BentoCache, bentostore } = await importOtherCache<Bento>('bentocache');
    const { memoryDriver } = await importOtherCache<Drivers>('bentocache/drivers/memory');
    const { redisDriver, redisBusDriver } = await importOtherCache<Drivers>(
      'bentocache/drivers/redis',
    );
    const connection = { host: '127.0.0.1', port: Number(new URL(url).port) };
    const rows = bentostore()
      .useL1Layer(memoryDriver({ maxSize: '64mb', maxItems: 100_000 }))
      .useL2Layer(redisDriver({ connection }))
      .useBus(redisBusDriver({ connection }));
    const bento = new BentoCache({ default: 'rows', ttl: TTL_MS, stores: { rows } });
    return {
      getOrLoad: (key, factory) => bento.getOrSet({ key, factory }),
      delete: (key) => bento.delete({ key }),
    };
  },
};

export type ClientName = keyof typeof CLIENTS;

interface KeyvRedis {
  createKeyv(url: string): {
    get(key: string): Promise<Row | undefined>;
    set(key: string, row: Row, ttlMs: number): Promise<unknown>;
    delete(key: string): Promise<unknown>;
  };
}

interface Bento {
  readonly bentostore: () => Layers;
  readonly BentoCache: new (options: object) => {
    getOrSet(options: object): Promise<Row>;
    delete(options: object): Promise<unknown>;
  };
}

type Layers = { [Method in 'useL1Layer' | 'useL2Layer' | 'useBus']: (driver: unknown) => Layers };
type Drivers = Record<
  'memoryDriver' | 'redisDriver' | 'redisBusDriver',
  (options: object) => unknown
>;

/** Nothing expires during a run. */
const TTL_MS = 3_600_000;
