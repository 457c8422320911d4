import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import type { AgentOptions } from '../options/agent-options.ts';
import { viewDoubt } from '../services/view-limits.ts';
import { ServiceLists } from './service-lists.ts';

const agents = new Agents();
const WAIT = { timeout: 30_000 };
/** Long enough for a hook that shouldn't run to do so. */
const HOOK_MS = 1200;
const tuning = { probeIntervalMs: 200, probeTimeoutMs: 100, localHealth: false };
let files = 0;

/** Returns a hook, and the list of each of its runs as `member:port*weight`. */
function recorder(then = 'true') {
  const file = join(agents.folder, `runs-${files++}`);
  const runs = (): string[] =>
    (existsSync(file) ? readFileSync(file, 'utf8') : '')
      .split('end\n')
      .slice(0, -1)
      .map((input) => (input.match(/.+/g) ?? []).map(shortForm).join(' '));
  const until = async (list: string) => expect.poll(() => runs().at(-1), WAIT).toBe(list);
  const on = { 'service-changed': `cat >>${file}; echo end >>${file}; ${then}` };
  return { on, runs, until };
}

function shortForm(line: string): string {
  const { member, port, weight } = JSON.parse(line) as Record<string, string>;
  return `${member}:${port}*${weight}`;
}

async function startWeb(name: string, options: Partial<AgentOptions> = {}) {
  return agents.start({ name, services: [{ name: 'web', port: 1 }], ...options });
}

test('the hook gets the list at the start and after each change, but not for loads', async () => {
  const { on, runs, until } = recorder();
  const { agent, address } = await startWeb('a');
  const lb = await agents.start({ name: 'lb', seeds: [address], on });
  const events: string[] = [];
  for (const type of ['service-healthy', 'service-failed'] as const)
    lb.agent.cluster.services.on(type, () => events.push(type));
  await until('a:1*1');
  let isHealthy = true;
  const check = (): boolean => isHealthy;
  const offer = agent.cluster.services.offer('web', { port: 2, check, intervalMs: 100 });
  await until('a:1*1 a:2*1');
  offer.update({ weight: 3 });
  await until('a:1*1 a:2*3');
  offer.setLoad(7);
  await sleep(HOOK_MS);
  isHealthy = false;
  await until('a:1*1');
  isHealthy = true;
  await until('a:1*1 a:2*3');
  offer.withdraw();
  await until('a:1*1');
  await agent.cluster.leave();
  await until('');
  expect(runs()).toHaveLength(7);
  expect(events).toEqual(['service-healthy', 'service-failed', 'service-healthy']);
});

test('the first list is empty if the cluster offers nothing', async () => {
  const { on, until } = recorder();
  const { address } = await agents.start({ name: 'a' });
  await agents.start({ name: 'lb', seeds: [address], on });
  await until('');
});

test('changes during a slow run cause one more run', async () => {
  const gate = join(agents.folder, 'gate');
  const { on, runs, until } = recorder(`until [ -e ${gate} ]; do sleep 0.05; done`);
  const { agent } = await agents.start({ name: 'a', on });
  const offer = agent.cluster.services.offer('web', { port: 1 });
  await until('a:1*1');
  for (let weight = 2; weight <= 200; weight++) {
    offer.update({ weight });
    await sleep(5);
  }
  writeFileSync(gate, '');
  await until('a:1*200');
  expect(runs()).toHaveLength(2);
});

test('a failed command is retried with the latest list, until it succeeds', async () => {
  const gate = join(agents.folder, 'proxy-is-up');
  const { on, runs, until } = recorder(`test -e ${gate}`);
  const { agent } = await agents.start({ name: 'a', on });
  const offer = agent.cluster.services.offer('web', { port: 1 });
  await until('a:1*1');
  offer.update({ weight: 2 });
  await expect.poll(() => runs().slice(-2), WAIT).toEqual(['a:1*2', 'a:1*2']);
  writeFileSync(gate, '');
  await expect.poll(() => agent.info().handlers.done, WAIT).toBe(1);
  expect(runs().at(-1)).toBe('a:1*2');
});

test('retries back off up to a limit, despite load reports, and end with a success', async () => {
  const { cluster } = (await agents.start({ name: 'a', tuning: { reconnectIntervalMs: 100 } }))
    .agent;
  const offer = cluster.services.offer('web', { port: 1 });
  await vi.waitUntil(() => viewDoubt(cluster) === undefined, WAIT);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const run = vi.fn<() => Promise<boolean>>().mockResolvedValue(false);
  const lists = new ServiceLists(cluster, run);
  const runsWithin = async (seconds: number): Promise<number> => {
    run.mockClear();
    for (let second = 0; second < seconds; second++) {
      offer.setLoad(second);
      await vi.advanceTimersByTimeAsync(1000);
    }
    return run.mock.calls.length;
  };
  expect([await runsWithin(40), await runsWithin(305)]).toEqual([6, 10]);
  run.mockResolvedValue(true);
  expect(await runsWithin(100)).toBe(1);
  run.mockResolvedValue(false);
  lists.repeat();
  expect(await runsWithin(40)).toBe(6);
  lists.stop();
  expect(await runsWithin(100)).toBe(0);
});

test('a reload runs a new command, but not one that is unchanged or removed', async () => {
  const [first, second] = [recorder(), recorder()];
  const options = { name: 'a', bind: '127.0.0.1:0', services: [{ name: 'web', port: 1 }] };
  const { agent } = await agents.start(options);
  agent.reload({ ...options, on: first.on });
  await first.until('a:1*1');
  agent.reload({ ...options, on: second.on });
  await second.until('a:1*1');
  agent.reload({ ...options, on: { ...second.on, other: 'true' } });
  await sleep(HOOK_MS);
  agent.reload({ ...options, services: [] });
  await sleep(HOOK_MS);
  expect([first.runs(), second.runs()]).toEqual([['a:1*1'], ['a:1*1']]);
});

test('a seed that is alone waits for the first offer', async () => {
  const { on, runs, until } = recorder();
  const { address } = await agents.start({ name: 'lb', on });
  await sleep(HOOK_MS);
  await startWeb('a', { seeds: [address] });
  await until('a:1*1');
  expect(runs()).toHaveLength(1);
});

test('an agent that has met none of its seeds has no list, despite its own service', async () => {
  const { on, runs } = recorder();
  const seed = await agents.start({ name: 'seed' });
  await seed.client.impair({ cut: ['127.0.0.1'] });
  await startWeb('lb', { seeds: [seed.address], startAloneAfterMs: 200, on });
  await sleep(HOOK_MS);
  expect(runs()).toEqual([]);
});

test.for([1, 3])('an agent that is cut off from %i members keeps their instances', async (size) => {
  const { on, runs, until } = recorder();
  const names = ['a', 'b', 'c'].slice(0, size);
  const seeds: string[] = [];
  for (const name of names) seeds.push((await startWeb(name, { seeds, tuning })).address);
  const { agent, client } = await agents.start({ name: 'lb', seeds, tuning, on });
  const all = names.map((name) => `${name}:1*1`);
  await until(all.join(' '));
  await client.impair({ cut: ['127.0.0.1'] });
  await vi.waitUntil(() => agent.cluster.members.size === 1, WAIT);
  await sleep(HOOK_MS);
  expect(runs()).toHaveLength(1);

  agent.cluster.services.offer('web', { port: 2 });
  await until([...all, 'lb:2*1'].join(' '));
  await client.evict('a');
  await until([...all.slice(1), 'lb:2*1'].join(' '));
});

test('an agent that reaches most members drops one that times out', async () => {
  const { on, until } = recorder();
  const a = await startWeb('a', { tuning });
  const b = await startWeb('b', { seeds: [a.address], tuning });
  await agents.start({ name: 'lb', seeds: [a.address], tuning, on });
  await until('a:1*1 b:1*1');
  await b.client.impair({ cut: ['127.0.0.1'] });
  await until('a:1*1');
});
