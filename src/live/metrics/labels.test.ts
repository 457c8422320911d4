import { expect, onTestFinished, test } from 'vitest';
import { joinCluster } from '../../entries/hearsay.ts';
import { createMetrics } from '../../entries/metrics.ts';

test('the labels of queues, buffers and ignored input keep their released spelling', async () => {
  const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  onTestFinished(() => cluster.leave());
  const metrics = createMetrics(cluster);
  await cluster.topic('news').publish(1);
  await cluster.cache('users').get('ada');
  await cluster.query('anyone', null, { timeoutMs: 100 }).next();
  cluster.receive('ping', () => {});
  await cluster.send('a', 'ping');
  const labels = new Set((await metrics.text()).match(/(?<=[{,])(of|queue|buffer)="[^"]+"/g));
  const released = Object.entries(RELEASED).flatMap(([label, values]) =>
    values.split(/\s+/).map((value) => `${label}="${value}"`),
  );
  expect(released.filter((label) => !labels.has(label))).toEqual([]);
});

/** The labels that dashboards may rely on, as exported after these calls. */
const RELEASED = {
  of: `updates-dated-in-the-future members indirect-pings-for-others join-requests
    push-pulls incomplete-push-pulls messages-of-non-members relayed-batches
    incomplete-messages states-of-departed-members
    queued-entries backlogs-of-writes-for-slow-members waiting-writes syncs
    invalid-syncs incomplete-syncs large-values invalid-chunks unrequested-chunks
    stalled-transfers-of-large-values fetches-by-non-members fetches-of-large-values
    events event-fetches event-backlogs
    large-events publish-calls cache-messages queries answers-to-finished-queries
    queries-from-non-members query-copies direct-messages state`,
  queue: `suspicions tombstones queued-updates indirect-pings join-requests buffered-updates
    recent-streams message-channels waiting-writes rejected-map-writes writes-to-mail
    syncs syncs-for-others keys-in-syncs large-values-being-fetched
    members-fetching-large-values event-links requested-event-links publishers
    waits-for-loads origins-of-invalidations own-queries unanswered-queries
    queries-remembered forwarded-queries own-messages unanswered-messages`,
  buffer: `message-parts cache-messages state-and-map deleted-keys queued-state
    queued-map-entries large-values events unanswered-messages queued-messages
    incomplete-messages`,
};
