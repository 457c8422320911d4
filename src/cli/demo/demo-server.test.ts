import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { LogReader } from '../../agent/events/log-reader.ts';
import { PLAYGROUND_PORT } from '../../lab/cli/commands/playground-server.ts';
import type { DemoControls } from './demo-controls.ts';
import { openDemoServer } from './demo-server.ts';

const agents = new Agents();
const TOKEN = 'f'.repeat(22);
const headers = { authorization: `Bearer ${TOKEN}` };

test('a forwarded stream ends with its request, without a further event', async (context) => {
  const { client } = await agents.start({ name: 'a' });
  const controls = { findRunning: async () => ({ state: 'up', process: { client } }) };
  const server = await openDemoServer(controls as unknown as DemoControls, TOKEN);
  context.onTestFinished(async () => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    await server.close();
  });
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }); // Stops the heartbeats.
  const ended = vi.spyOn(LogReader.prototype, 'close');
  const reader = (await fetch(`${server.url}/v1/map?watch`, { headers })).body!.getReader();
  await reader.read();
  await reader.cancel();
  while (ended.mock.calls.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(ended).toHaveBeenCalledOnce();
});

test('only its token reads or controls the demo', async (context) => {
  const server = await openDemoServer({ state: {} } as DemoControls, TOKEN, 0);
  context.onTestFinished(async () => server.close());
  const statusOf = async (path: string, request = {}) =>
    (await fetch(server.url + path, request)).status;
  for (const path of ['/v1/access', '/v1/demo', '/v1/members', '/metrics'])
    expect(await statusOf(path)).toBe(401);
  expect(await statusOf('/v1/demo', { method: 'POST', body: '{"action":"heal"}' })).toBe(401);
  expect(await statusOf('/v1/demo', { headers })).toBe(200);
});

test('the demo leaves the port of the lesson links to the playground', async (context) => {
  const playground = `http://127.0.0.1:${PLAYGROUND_PORT}`;
  const subjects = readFileSync(new URL('../../../docs/lab/subjects.md', import.meta.url), 'utf8');
  expect(new Set(subjects.match(/http:[^#\s]+(?=\/#v1)/g))).toEqual(new Set([playground]));
  const server = await openDemoServer({} as DemoControls, TOKEN);
  context.onTestFinished(async () => server.close());
  expect(server.url).not.toBe(playground);
});
