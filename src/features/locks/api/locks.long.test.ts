import { expect, test, vi } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { lockCluster } from '../../../../test/support/world-cluster.ts';
import { LOCKS_MAX } from '../contract/limits.ts';

const forever = () => new Promise<never>(() => {});

test('100,000 locks outlast their leader, and one more is refused at once', async () => {
  const { nodes, world } = await lockCluster('referee');
  const { a, b, c } = nodes;
  await world.until(c.lock('first', () => {}));
  const names = (from: number) => Array.from({ length: 250 }, (_, i) => `order/${from + i}`);
  const lost = vi.fn<() => void>();
  for (let i = 0; i < LOCKS_MAX; i += 250) {
    void a.lock(names(i), ({ signal }) => (signal.addEventListener('abort', lost), forever()));
  }
  await world.until(() => a.lockStatus.waiting === 0);
  const refused = withCode('TOO_MANY_LOCKS', `${LOCKS_MAX}`);
  await expect(world.until(a.lock('more', forever), 1)).rejects.toThrow(refused);
  await expect(world.until(b.lock('more', forever), 100)).rejects.toThrow(refused);
  world.crash('c');
  await world.run(20_000);
  expect(await world.until(b.lock('order/7', { ifAvailable: true }, () => 'twice'))).toBe(
    undefined,
  );
  expect(await world.until(b.locks())).toHaveLength(LOCKS_MAX);
  expect(lost).not.toHaveBeenCalled();
}, 60_000);
