/** An outage in a simulated cluster in which members of the last release void the census. */
import { expect, test } from 'vitest';
import { hearsayAdapter } from '../../src/lab/designs/hearsay.ts';
import { LATENCY_DEFAULT } from '../../src/sim/scenario/parse-scenario.ts';
import { addressOf, Simulation } from '../../src/sim/simulation.ts';
import { mixedDesign } from './mixed-design.ts';
import { requireRelease } from './required-release.ts';

requireRelease();

const NAMES = Array.from({ length: 100 }, (_, i) => `n${i}`);
const LOST = NAMES.slice(50);

/** The design throws if an old member gets a message that it can't decode. */
function outage(isOld: (index: number) => boolean) {
  const design = mixedDesign((name) => isOld(NAMES.indexOf(name)));
  const simulation = new Simulation({ design, seed: 1, network: { latency: LATENCY_DEFAULT } });
  for (const name of NAMES) simulation.add(name, hearsayAdapter.config(name, [addressOf(0)], {}));
  simulation.run(40_000);
  const failed = new Set<string>();
  simulation.on((_host, event) => event.type === 'member-failed' && failed.add(event.member.name));
  const { bytes } = simulation.counters;
  for (const node of LOST) simulation.apply({ type: 'power-off', node });
  simulation.run(20_000);
  const counts = simulation.hosts.filter(({ isUp }) => isUp).map(({ protocol }) => protocol.live);
  expect([new Set(counts), failed]).toEqual([new Set([50]), new Set(LOST)]);
  return simulation.counters.bytes - bytes;
}

test.for([
  ['half of the members are', (index: number) => index % 2 === 0],
  ['one member is', (index: number) => index === 7],
] as const)('an outage costs at most twice as much if %s old', ([, isOld]) => {
  expect(outage(isOld) / outage(() => true)).toBeLessThan(2);
});
