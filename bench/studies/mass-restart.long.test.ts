import { expect, test } from 'vitest';
import { massRestart } from './mass-restart.ts';

test.each([1, 3])(
  'after all nodes restart with empty disks, %i of them seeds, they find each other soon',
  (seedNodes) => {
    for (let seed = 1; seed <= 5; seed++) {
      const result = massRestart({ design: 'hearsay', nodes: 40, seed, seedNodes });
      expect(result.agreedMs).toBeGreaterThan(0);
      expect(result.agreedMs).toBeLessThan(10_000);
      expect(result.resurrections).toBe(0);
    }
  },
);
