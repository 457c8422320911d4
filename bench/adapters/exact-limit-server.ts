/** One server of `exact-limit.ts`. Its arguments are the limit and the URL of Redis. */
import express from 'express';
import { rateLimit, type Store } from 'express-rate-limit';
import { Redis } from 'ioredis';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { RedisStore, type RedisReply } from 'rate-limit-redis';
import { createStore } from '../../src/adapters/rate-limit/index.ts';
import { runServer } from './server-processes.ts';

await runServer((cluster) => {
  const [limit, url = ''] = process.argv.slice(2);
  const redis = new Redis(url);
  const sendCommand = async (name = '', ...args: string[]) =>
    (await redis.call(name, ...args)) as RedisReply;
  const stores: Record<string, Store> = {
    hearsay: createStore(cluster),
    redis: new RedisStore({ sendCommand }),
  };
  const app = express();
  for (const [system, store] of Object.entries(stores)) {
    const limiter = rateLimit({
      windowMs: 3_600_000,
      limit: Number(limit),
      store,
      keyGenerator: ({ path }) => path,
    });
    app.get(`/${system}/hit/:key`, limiter, (_, response) => void response.end());
    app.get(`/${system}/count`, async (_, response) => {
      const key = randomUUID();
      const begunMs = performance.now();
      await store.increment(key);
      response.json(performance.now() - begunMs);
    });
  }
  return createServer(app);
});
