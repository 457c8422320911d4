import { expect, test } from 'vitest';
import { LargeCluster } from '../../../test/membership/large-cluster.ts';

function streamsOf({ running }: LargeCluster): Set<string> {
  return new Set(
    running.flatMap(({ protocol }) => [...protocol.allMembers()].map((m) => m.streams)),
  );
}

test.each([2, 5, 20])(
  'a closed port is dialled rarely, and found when it opens: %i nodes',
  (nodes) => {
    const cluster = new LargeCluster(nodes);
    const { simulation } = cluster;
    simulation.apply({ type: 'tcp-port', node: 'n0', is: 'rejects' });
    simulation.apply({ type: 'pause', node: 'n0' });
    simulation.run(3000);
    simulation.apply({ type: 'resume', node: 'n0' });
    simulation.run(60_000);
    const before = simulation.marks.get('stream-check') ?? 0;
    simulation.run(60_000);
    expect(simulation.host('n1').protocol.member('n0')?.streams).toBe('no');
    expect(simulation.marks.get('stream-check')! - before).toBeLessThanOrEqual(6);
    simulation.apply({ type: 'tcp-port', node: 'n0', is: 'sound' });
    simulation.run(35_000);
    expect(streamsOf(cluster)).toEqual(new Set(['yes']));
  },
);

test('a crash right after the port was confirmed is still detected as a crash', () => {
  const { simulation } = new LargeCluster(100);
  simulation.apply({ type: 'tcp-port', node: 'n7', is: 'rejects' });
  simulation.apply({ type: 'pause', node: 'n7' });
  simulation.run(5000);
  simulation.apply({ type: 'resume', node: 'n7' });
  simulation.run(60_000);
  const { protocol } = simulation.host('n7');
  expect(protocol.self.streams).toBe('no');
  simulation.apply({ type: 'tcp-port', node: 'n7', is: 'sound' });
  for (let ms = 0; ms < 35_000 && protocol.self.streams !== 'yes'; ms++) simulation.run(1);
  simulation.apply({ type: 'crash', node: 'n7' });
  simulation.run(5000);
  expect(simulation.host('n8').protocol.member('n7')?.status).toBe('dead');
});
