import { readFileSync } from 'node:fs';
import { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { EventStream } from '../../features/kit/event-stream.ts';
import { registerPlayground } from '../../lab/cli/commands/playground.ts';
import type { DemoControls } from './demo-controls.ts';
import { openDemoServer } from './demo-server.ts';

const agents = new Agents();

test('a forwarded stream ends with its request, without a further event', async (context) => {
  const { client } = await agents.start({ name: 'a' });
  const controls = { findRunning: async () => ({ state: 'up', process: { client } }) };
  const server = await openDemoServer(controls as unknown as DemoControls);
  context.onTestFinished(async () => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    await server.close();
  });
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }); // Stops the heartbeats.
  const ended = vi.spyOn(EventStream.prototype, 'return');
  const reader = (await fetch(`${server.url}/v1/map?watch`)).body!.getReader();
  await reader.read();
  await reader.cancel();
  while (ended.mock.calls.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(ended).toHaveBeenCalledOnce();
});

test('the demo leaves the port of the lesson links to the playground', async (context) => {
  const program = new Command();
  registerPlayground(program);
  const playground = `http://127.0.0.1:${program.commands[0]!.getOptionValue('port')}`;
  const subjects = readFileSync(new URL('../../../docs/lab/subjects.md', import.meta.url), 'utf8');
  expect(new Set(subjects.match(/http:[^#\s]+(?=\/#v1)/g))).toEqual(new Set([playground]));
  const server = await openDemoServer({} as DemoControls);
  context.onTestFinished(async () => server.close());
  expect(server.url).not.toBe(playground);
});
