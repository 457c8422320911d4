// The first process has the handlers. The second one gets its name, and calls them in a job.
import { trace } from '@opentelemetry/api';
import { joinCluster } from 'hearsay';

const [other] = process.argv.slice(2);
const cluster = await joinCluster();
if (other === undefined) {
  cluster.receive('reserve', async ({ payload }) => {
    await cluster.lock('stock', async () => {
      await cluster
        .cache('items')
        .getOrLoad('7', () => trace.getTracer('shop').startSpan('own span').end());
      await cluster.topic('reserved').publish(payload);
    });
    return payload;
  });
  cluster.receive('refund', () => {
    throw new Error('too late');
  });
  console.log('up', cluster.name);
} else {
  await cluster.runOnce('order/1', { due: Date.now() }, async () => {
    console.log('reply', JSON.stringify(await cluster.send(other, 'reserve', { item: 7 })));
    await cluster.send(other, 'refund', {}).catch(() => {});
  });
}
