// Three processes behind one port, as pm2 starts them. Three of their six instances fail.
import workers from 'node:cluster';
import express from 'express';
import { joinCluster } from 'hearsay';
import { clusterRoutes } from 'hearsay/express';
import { createMetrics } from 'hearsay/metrics';
import { collectDefaultMetrics, register } from 'prom-client';

if (workers.isPrimary) {
  for (let i = 0; i < 3; i++) workers.fork();
} else {
  const cluster = await joinCluster();
  const name = 'a "b"\\\n} 名';
  for (const port of [1, 2]) cluster.services.offer(name, { port, check: () => port === 1 });
  await cluster.lock('migrations', () => {});
  await cluster.cache(name).getOrLoad(cluster.name, () => 1);

  collectDefaultMetrics();
  const metrics = createMetrics(cluster);
  const app = express().use(clusterRoutes(cluster, { metrics: true }));
  app.get('/both', async (_, response) => {
    response.type(register.contentType).send(await metrics.text(await register.metrics()));
  });
  const server = app.listen(0, '127.0.0.1', () => console.log(`up ${server.address().port}`));
}
