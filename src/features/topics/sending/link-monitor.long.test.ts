import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';

test('a publisher names the member that it leaves behind', async () => {
  const lines: string[] = [];
  const warn = (text: string): void => void lines.push(text);
  const logger = { debug() {}, info() {}, warn, error: warn };
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], { logger });
  const topic = nodes.a.topic('t');
  const warningsOfFlood = async () => {
    await settle(
      ...Array.from({ length: 700 }, () => topic.publish(new Uint8Array(60_000), { wait: true })),
    );
    await world.run(1000);
    return lines.filter((text) => text.includes('too slowly'));
  };
  expect(await warningsOfFlood()).toEqual([]);
  world.apply({ type: 'pause', node: 'c' });
  expect(await warningsOfFlood()).toEqual([
    expect.stringContaining('member c is consuming events'),
  ]);
});
