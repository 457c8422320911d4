import { expect, test } from 'vitest';
import { joinStorm } from './join-storm.ts';

test.each(['heartbeat', 'hearsay', 'serf', 'akka', 'dynamo'] as const)(
  '%s: fifty nodes that join at once agree soon',
  (design) => {
    const result = joinStorm({ design, nodes: 50, seed: 1 });
    expect(result.agreedMs).toBeLessThan(5000);
    expect(result.messagesPerNode).toBeGreaterThan(1);
    expect(joinStorm({ design, nodes: 50, seed: 1 })).toEqual(result);
  },
);

test('with full packet loss the nodes never agree', () => {
  expect(joinStorm({ design: 'heartbeat', nodes: 2, loss: 1, seed: 1 }).agreedMs).toBeNull();
});

test('members with full tags soon agree, although gossip is too slow for their updates', () => {
  const tuning = { hearsay: { tags: { about: 'x'.repeat(490) } } };
  const { agreedMs } = joinStorm({ design: 'hearsay', nodes: 200, seed: 1, tuning });
  expect(agreedMs).toBeLessThan(10_000);
});
