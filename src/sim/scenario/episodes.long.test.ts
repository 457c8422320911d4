import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scriptedDesign, send, type ScriptedHost } from '../../../test/sim/scripted-design.ts';
import type { Fault } from '../faults/fault.ts';
import { Simulation } from '../simulation.ts';
import { episodesOf, inForce } from './episodes.ts';

const NAMES = ['a', 'b', 'c'];
const STEP_MS = 100;

type Kind = Parameters<typeof episodesOf>[1];
type Check = (
  active: (...kinds: Kind[]) => Fault[],
  hosts: ScriptedHost[],
  simulation: { run(ms: number): unknown },
) => void;

/** Injects the faults, some at the same time, and calls `check` after each step. */
async function checkTimelines(fault: fc.Arbitrary<object>, check: Check) {
  const steps = fc.array(fc.array(fault as fc.Arbitrary<Fault>, { maxLength: 2 }), {
    maxLength: 30,
    size: 'max',
  });
  const property = fc.property(steps, (batches) => {
    const network = { latency: { type: 'constant', ms: 1 }, loss: 0 } as const;
    const simulation = new Simulation({ design: scriptedDesign, seed: 1, network });
    const hosts = NAMES.map((name) => simulation.add(name, {}));
    simulation.run(1);
    const faults = batches.flatMap((all, i) => all.map((one) => ({ ...one, atMs: i * STEP_MS })));
    for (const [i, batch] of batches.entries()) {
      for (const one of batch) simulation.apply(one);
      const active = (...kinds: Kind[]) =>
        inForce(episodesOf(faults, ...kinds), i * STEP_MS).map(({ start }) => start);
      check(active, hosts, simulation);
    }
  });
  await fc.assert(property, { numRuns: 300, seed: 1 });
}

test('a node is down, paused or starved exactly when the injector says so', async () => {
  const type = fc.constantFrom(
    'crash',
    'power-off',
    'restart',
    'pause',
    'resume',
    'starve',
    'feed',
  );
  await checkTimelines(fc.record({ type, node: fc.constantFrom('a', 'b') }), (active, hosts) => {
    for (const { isFaultFree, isRunning, isUp, name } of hosts) {
      const has = (kind: Kind) => active(kind).some((one) => 'node' in one && one.node === name);
      expect(has('outage')).toBe(!isUp);
      expect(has('pause')).toBe(isUp && !isRunning);
      expect(has('starvation') && !has('pause')).toBe(isRunning && !isFaultFree);
    }
  });
});

test('a packet is lost exactly when a cut on its path is in force', async () => {
  const fault = fc
    .tuple(fc.shuffledSubarray(NAMES, { minLength: 2 }), fc.constantFrom(undefined, 'x', 'y'))
    .chain(([[a, b], name]) =>
      fc.constantFrom(
        { name, type: 'partition', groups: [[a]] },
        { name, type: 'pair-cut', pairs: [[a, b]] },
        { name, type: 'one-way-cut', from: [a], to: [b] },
        { name, type: 'udp-cut', from: [a], to: [b] },
        { name, type: 'heal' },
      ),
    );
  const blocksAToB = (cut: Fault) => {
    if ('from' in cut) return cut.from[0] === 'a' && cut.to![0] === 'b';
    return 'groups' in cut
      ? cut.groups[0]![0] !== 'c'
      : 'pairs' in cut && !cut.pairs[0]!.includes('c');
  };
  await checkTimelines(fault, (active, hosts, simulation) => {
    const [a, b] = [hosts[0]!, hosts[1]!];
    const before = b.protocol.texts('receive').length;
    send(a, b.self, 'hello');
    simulation.run(10);
    const isLost = b.protocol.texts('receive').length === before;
    expect(active('cut', 'udp-cut').some(blocksAToB)).toBe(isLost);
  });
});
