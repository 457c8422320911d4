/** One server of `rate-limit.ts`. Its argument is the limit. */
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { createStore } from '../../src/adapters/rate-limit/index.ts';
import { runServer } from './server-processes.ts';

await runServer((cluster) => {
  const store = createStore(cluster);
  const limit = Number(process.argv[2]);
  // No window ends during a run.
  const limiter = rateLimit({ windowMs: 1e13, limit, store, keyGenerator: ({ path }) => path });
  const app = express()
    .get('/hit/:key', limiter, (_, response) => void response.end())
    .get('/flood/:keys', ({ params }, response) => {
      for (let i = 0; i < Number(params.keys); i++) store.increment(randomUUID());
      response.end();
    })
    .get('/usage', (_, response) => {
      gc?.();
      response.json([process.memoryUsage().heapUsed, cluster.counters().host?.streamBytesOut]);
    });
  return createServer(app);
});
