import { expect, test } from 'vitest';
import { scriptedDesign, send, sendReliably } from '../../../test/sim/scripted-design.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { Simulation } from '../simulation.ts';
import { COSTS_MS, type CpuModel } from './cpu-model.ts';

const NETWORK = { latency: { type: 'constant', ms: 1 } } as const;

function nodes(cpu: CpuModel | undefined, count = 2) {
  const simulation = new Simulation({ design: scriptedDesign, seed: 1, network: NETWORK, cpu });
  const hosts = Array.from({ length: count }, (_, i) => simulation.add(`n${i}`, {}));
  simulation.run(10_000);
  return { simulation, hosts, a: hosts[0]!, b: hosts[1]! };
}

/** Sends each of the other nodes 1,000 packets. Returns the time until all have read them. */
function readingMs(cpu: CpuModel | undefined, count = 2): number {
  const { simulation, hosts, a } = nodes(cpu, count);
  const receivers = hosts.slice(1);
  const fromMs = simulation.elapsedMs;
  for (const { self } of receivers) for (let i = 0; i < 1000; i++) send(a, self, '');
  simulation.runUntil(() => receivers.every(({ protocol }) => protocol.calls.length > 1000));
  return simulation.elapsedMs - fromMs - NETWORK.latency.ms;
}

const READING_MS = 1000 * COSTS_MS.messages;

test('computing is free by default', () => {
  expect(readingMs(undefined)).toBeCloseTo(0);
});

test.for([
  ['a core each', {}, 2, 1],
  ['a core of twice the speed', { speed: 2 }, 2, 0.5],
  ['a tenth of a core', { quota: 0.1 }, 2, 10],
  ['a core for each of four nodes', {}, 5, 1],
  ['one process for four nodes', { processes: 1 }, 5, 4],
  ['two cores for four nodes and their sender', { cores: 2 }, 5, 2.5],
] as const)('messages take their time with %s', ([, cpu, count, factor]) => {
  expect(Math.abs(readingMs(cpu, count) / READING_MS / factor - 1)).toBeLessThan(0.1);
});

test('a throttle makes computing take time, until it ends', () => {
  const { simulation, a, b } = nodes(undefined);
  simulation.apply({ type: 'throttle', node: 'n1', quota: 0.01 });
  for (let i = 0; i < 1000; i++) send(a, b.self, '');
  simulation.run(1000);
  expect(b.protocol.texts('receive').length / (10 / COSTS_MS.messages)).toBeCloseTo(1, 1);
  simulation.apply({ type: 'throttle', node: 'n1', quota: 1 });
  simulation.run(100 + READING_MS);
  expect(b.protocol.texts('receive')).toHaveLength(1000);
});

test('a late timer lets the waiting input go first', () => {
  const { simulation, a, b } = nodes({});
  for (let i = 0; i < 1000; i++) send(a, b.self, '');
  b.call((_, env) => env.after(2, 1));
  simulation.run(3);
  send(a, b.self, 'reply');
  simulation.run(1000);
  expect(b.protocol.calls.slice(-2).map(({ text }) => text)).toEqual(['reply', '1']);
});

test('timers that wait together report one block, and only on their own node', () => {
  const { simulation, a, b } = nodes({});
  const blocks: [string, number | undefined][] = [];
  simulation.on(({ name }, event) => {
    if (typeof event !== 'string' && event.type === 'loop-blocked')
      blocks.push([name, event.count]);
  });
  simulation.apply({ type: 'throttle', node: 'n1', quota: 0.01 });
  for (let i = 0; i < 1000; i++) send(a, b.self, '');
  for (const host of [a, b]) for (const ms of [10, 20, 30]) host.call((_, env) => env.after(ms, 1));
  simulation.run(60_000);
  expect(blocks).toEqual([['n1', 1]]);
});

test('a stream keeps its order through a pause of a busy node', () => {
  const { simulation, a, b } = nodes({ quota: 0.01 });
  const texts = Array.from({ length: 200 }, (_, i) => `${i}`);
  for (const text of texts.slice(0, 100)) sendReliably(a, b.self, text, 0);
  simulation.runUntil(() => b.protocol.texts('receive').length === 10);
  simulation.apply({ type: 'pause', node: 'n1' });
  for (const text of texts.slice(100)) sendReliably(a, b.self, text, 0);
  simulation.run(5);
  simulation.apply({ type: 'resume', node: 'n1' });
  simulation.run(60_000);
  expect(b.protocol.texts('receive')).toEqual(texts);
});

test('the next instance gets no input or timer that was waiting', () => {
  const { simulation, a, b } = nodes({ quota: 0.01 });
  for (let i = 0; i < 100; i++) send(a, b.self, '');
  b.call((_, env) => env.after(5, 1));
  simulation.run(10);
  simulation.apply({ type: 'restart', node: 'n1' });
  simulation.run(60_000);
  expect(b.protocol.calls.map(({ what }) => what)).toEqual(['start']);
});

test('a full receive buffer drops packets', () => {
  const { simulation, a, b } = nodes({});
  for (let i = 0; i < 5000; i++) send(a, b.self, '');
  simulation.run(10_000);
  expect([b.protocol.texts('receive').length, simulation.counters.packetsLost]).toEqual([
    4096, 904,
  ]);
});

test.for([{ quota: 0 }, { quota: 2 }, { cores: NaN }, { processes: 1.5 }, { core: 1 }, 0.1, null])(
  'refuses the model %j',
  (cpu) => {
    expect(() => nodes(cpu as CpuModel)).toThrow(withCode('BAD_OPTION'));
  },
);

test.for([0, -1, 2, NaN])('refuses to throttle a node to %d', (quota) => {
  const { simulation } = nodes({});
  const throttle = () => simulation.apply({ type: 'throttle', node: 'n1', quota });
  expect(throttle).toThrow(withCode('BAD_OPTION'));
});
