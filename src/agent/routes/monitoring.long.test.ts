import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { skipWithout } from '../../../test/support/required-tool.ts';
import { silentAddress } from '../../../test/support/silent-address.ts';
import { ControlClient } from '../control/control-client.ts';

const agents = new Agents();

async function metricsOf(url: string | null | undefined): Promise<string> {
  const response = await fetch(`${url}/metrics`);
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  return response.text();
}

test('the metrics count members, probes and events', async () => {
  const { agent, address } = await agents.start({ name: 'a', http: '0' });
  const { client } = await agents.start({ name: 'b', seeds: [address], tags: { role: 'db' } });
  await client.publish('news', { value: 1 });
  await expect.poll(() => metricsOf(agent.url)).toMatch(/^hearsay_events_delivered_total 1$/m);
  await expect
    .poll(() => metricsOf(agent.url))
    .toMatch(/^hearsay_probe_round_trip_seconds_count [1-9]/m);
  const text = await metricsOf(agent.url);
  expect(text).toContain('hearsay_node_info{name="a",cluster="default",version="');
  expect(text).toContain('\nhearsay_members{status="alive"} 2\n');
  expect(text).toContain('\nhearsay_members{status="dead"} 0\n');
  expect(text).toContain('\nhearsay_node_joined 1\n');
  expect(text).toContain('\nhearsay_input_rejected_total{reason="key"} 0\n');
  expect(text).toMatch(/^hearsay_ignored_total\{of="members"\} 0$/m);
  expect(text).toMatch(/^hearsay_messages_total\{direction="in",type="join"\} [1-9]/m);
  // Other members cannot add labels.
  expect(text).not.toMatch(/"(b|role|db|news)"/);
});

test('an agent that is still joining has metrics, but no members', async () => {
  const client = new ControlClient(agents.socketOf('c'));
  const seeds = [await silentAddress()];
  const starting = agents.start({ name: 'c', seeds, retry: true, http: '0' }).catch(() => {});
  await expect.poll(async () => (await client.info()).phase).toBe('joining');
  const text = await metricsOf((await client.info()).http);
  expect(text).toContain('\nhearsay_node_joined 0\n');
  expect(text).not.toContain('hearsay_members');
  await client.leave();
  await starting;
});

test('the text follows the rules of Prometheus', async (context) => {
  skipWithout(context, 'promtool');
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  await client.set('map', 'key', 1);
  const input = await metricsOf(agent.url);
  const { status, stderr } = spawnSync('promtool', ['check', 'metrics'], {
    input,
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
