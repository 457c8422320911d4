// Allows six requests to `/`, and exactly five to `/exact`. `/hits` shows the local count.
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { joinCluster } from 'hearsay';
import { createStore } from 'hearsay/rate-limit';

const [name, ...seeds] = process.argv.slice(2);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
// No window ends during a test.
const windowMs = 1e13;
const limiter = rateLimit({ windowMs, limit: 6, store: createStore(cluster, { exact: false }) });
const wide = rateLimit({
  windowMs,
  limit: 99,
  store: createStore(cluster, { name: 'wide', exact: false }),
});
const store = createStore(cluster, { name: 'exact' });
const exact = rateLimit({ windowMs: '3600000', limit: 5, store });
const http = express()
  .get('/', wide, limiter, (_, response) => response.end())
  .get('/exact', exact, (_, response) => response.end())
  .get('/stores', (_, response) =>
    response.json(
      [...cluster.members].filter((member) =>
        cluster.stateOf(member).has('hearsay/rate-limit/exact/exact'),
      ).length,
    ),
  )
  .get('/hits', ({ ip }, response) => response.json(limiter.getKey(ip)?.totalHits ?? 0))
  .listen(0, '127.0.0.1', () => console.log(`up ${cluster.self.address} ${http.address().port}`));
