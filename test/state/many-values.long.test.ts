/** Thousands of values above 512 bytes at once. */
import { expect, test } from 'vitest';
import type { Cluster } from '../../src/entries/testing.ts';
import { worldCluster } from '../support/world-cluster.ts';

function writeValues({ name, state }: Cluster, count: number): void {
  for (let i = 0; i < count; i++) state.set(`k${i}`, `${name} ${i}`.padEnd(598));
}

test('a writer that leaves learns at once that another member has its values', async () => {
  const { nodes, world } = await worldCluster(['a', 'b'], { leaveTimeoutMs: 1000 });
  nodes.a.state.set('first', 1);
  await world.run(1000);
  writeValues(nodes.a, 4000);
  const closed: object[] = [];
  nodes.a.on('closed', (event) => closed.push(event));
  await world.until(nodes.a.leave());
  expect(closed).toEqual([expect.not.objectContaining({ undelivered: expect.anything() })]);
  expect(nodes.b.stateOf('a').size).toBe(4001);
});

test('values without room are counted, and each node warns once', async () => {
  const tuning = { valuesBytesMax: 600_000 };
  const { nodes, world } = await worldCluster(['a', 'b'], { tuning });
  let refused = 0;
  nodes.a.on('value-refused', () => refused++);
  for (const node of [nodes.a, nodes.b]) writeValues(node, 1000);
  await world.run(5000);
  const { parts, turnedAway } = nodes.a.load;
  expect([parts['bytes of large values'], refused]).toEqual([600_000, 1]);
  expect(turnedAway['large-values']).toBeGreaterThanOrEqual(1000);
  const warnings = world.log.filter(
    ({ level, text }) => level === 'warn' && text.includes('valuesBytesMax'),
  );
  expect(warnings).toHaveLength(2);
});
