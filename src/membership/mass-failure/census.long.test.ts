import { expect, test } from 'vitest';
import { deathsIn, settledCluster, type Tuning } from '../../../test/membership/lost-machine.ts';
import { hearsayAdapter } from '../../lab/designs/hearsay.ts';
import { addressOf } from '../../sim/simulation.ts';

const SIZE = 100;

function losing(count: number, tuning: Tuning = {}, size = SIZE) {
  const cluster = settledCluster(size, tuning, 1);
  const { names, simulation } = cluster;
  const lost = names.slice(size - count);
  /** The members that a census has declared dead. */
  const counted = new Set<string>();
  simulation.on((_host, event) => {
    if (event.type === 'member-failed' && event.outage !== undefined)
      counted.add(event.member.name);
  });
  const powerOff = () => lost.forEach((node) => simulation.apply({ type: 'power-off', node }));
  const counts = () => [...new Set(cluster.running.map(({ protocol }) => protocol.live))];
  return { cluster, counted, counts, lost, powerOff, simulation };
}

test.for([15, 50, 98])('the survivors of %i lost machines handle few updates', (count) => {
  const { cluster, counted, counts, lost, powerOff, simulation } = losing(count);
  powerOff();
  simulation.run(15_000);
  const updates = cluster.running.map(({ protocol }) => protocol.counts.updates.received);
  expect([counts(), counted]).toEqual([[SIZE - count], new Set(lost)]);
  expect(updates.reduce((sum, one) => sum + one) / updates.length).toBeLessThan(100);
});

test('a paused or starved process is never counted as a lost machine', () => {
  const { cluster, counted, lost, powerOff, simulation } = losing(40, { lostAfterMs: 2000 });
  for (const [i, node] of cluster.names.slice(0, 20).entries())
    simulation.apply(i % 2 ? { type: 'pause', node } : { type: 'throttle', node, quota: 0.001 });
  powerOff();
  simulation.run(10_000);
  expect(counted).toEqual(new Set(lost));
});

test('a partition that heals just before the verdict kills nobody', () => {
  const { cluster, lost, simulation } = losing(50);
  const deaths = deathsIn(cluster);
  simulation.apply({ type: 'partition', groups: [lost] });
  simulation.run(8000);
  simulation.apply({ type: 'heal' });
  simulation.run(4000);
  const members = cluster.running.flatMap(({ protocol }) => [...protocol.allMembers()]);
  expect([deaths.size, members.filter(({ status }) => status !== 'alive')]).toEqual([0, []]);
});

test('a member that has slept through the census learns its result', () => {
  const { counts, powerOff, simulation } = losing(50, { lostAfterMs: 2000 });
  simulation.apply({ type: 'pause', node: 'n0' });
  powerOff();
  simulation.run(6000);
  simulation.apply({ type: 'resume', node: 'n0' });
  simulation.run(5000);
  expect(counts()).toEqual([50]);
});

test('replacements that keep joining delay nothing', () => {
  const { counted, lost, powerOff, simulation } = losing(33);
  powerOff();
  for (let i = 0; i < 40; i++) {
    simulation.add(`new${i}`, hearsayAdapter.config(`new${i}`, [addressOf(0)], {}));
    simulation.run(300);
  }
  const { protocol } = simulation.host('n1');
  const dead = [...protocol.allMembers()].filter(({ status }) => status === 'dead');
  expect([dead.length, counted]).toEqual([33, new Set(lost)]);
});

test('a second outage gets a census of its own', () => {
  const { cluster, counted, counts, powerOff, simulation } = losing(30);
  powerOff();
  simulation.run(13_000);
  for (const node of cluster.names.slice(0, 30)) simulation.apply({ type: 'power-off', node });
  simulation.run(13_000);
  expect([counts(), counted.size]).toEqual([[40], 60]);
});

test('too few survivors void the census, and SWIM finds the lost', () => {
  const { counted, counts, powerOff, simulation } = losing(298, {}, 300);
  powerOff();
  simulation.run(60_000);
  expect([counts(), counted.size]).toEqual([[2], 0]);
});
