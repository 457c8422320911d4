// Allows six requests to `/`. `/hits` shows the count of this process.
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { joinCluster } from 'hearsay';
import { createStore } from 'hearsay/rate-limit';

const [name, ...seeds] = process.argv.slice(2);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
// No window ends during a test.
const windowMs = 1e13;
const limiter = rateLimit({ windowMs, limit: 6, store: createStore(cluster) });
const wide = rateLimit({ windowMs, limit: 99, store: createStore(cluster, { name: 'wide' }) });
const http = express()
  .get('/', wide, limiter, (_, response) => response.end())
  .get('/hits', ({ ip }, response) => response.json(limiter.getKey(ip)?.totalHits ?? 0))
  .listen(0, '127.0.0.1', () => console.log(`up ${cluster.self.address} ${http.address().port}`));
