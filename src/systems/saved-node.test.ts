import { expect, test } from 'vitest';
import { encodeAddress, encodeNumbers, loadSavedNode } from './saved-node.ts';

test('the latest numbers and all addresses are loaded, but no record that is cut', () => {
  const records = [
    encodeNumbers([1, 2 ** 48 - 1]),
    encodeAddress('10.0.0.1:7946'),
    encodeNumbers([2, 3]),
    encodeAddress('[2001:db8::1]:1'),
    encodeNumbers([4, 5]).slice(0, -1),
    encodeAddress('10.0.0.2:7946').slice(0, 3),
  ];
  const { numbers, addresses } = loadSavedNode(records);
  expect(numbers).toEqual([2, 3]);
  expect([...addresses]).toEqual(['10.0.0.1:7946', '[2001:db8::1]:1']);
});
