import { expect, test } from 'vitest';
import { Instances } from './instances.ts';

test('the first unknown nodeId of a started node belongs to its new instance', () => {
  const instances = new Instances();
  const first = instances.start('a');
  expect(instances.peerOf({ name: 'a', nodeId: 'x' })).toBe(first);
  const second = instances.start('a');
  expect(instances.peerOf({ name: 'a', nodeId: 'x' })).toBe(first);
  expect(instances.peerOf({ name: 'a', nodeId: 'y' })).toBe(second);
  expect(instances.peerOf({ name: 'b', nodeId: 'z' })).toBeGreaterThan(second);
});
