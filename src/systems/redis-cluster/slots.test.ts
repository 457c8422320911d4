import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { keySlot, parseSlots, slotsOf } from './slots.ts';

test.each([
  ['123456789', 0x31c3],
  ['foo', 12_182],
  ['{user1000}.following', keySlot('user1000')],
  ['foo{}{bar}', keySlot('foo{}{bar}')],
  ['foo{{bar}}zap', keySlot('{bar')],
  ['日本', keySlot('{日本}x')],
])('the key %s has the slot %i', (key, slot) => {
  expect(keySlot(key)).toBe(slot);
});

test('slots are given as ranges', () => {
  expect([...slotsOf(parseSlots('0-2, 16383'))]).toEqual([0, 1, 2, 16_383]);
  expect([...slotsOf(parseSlots(''))]).toEqual([]);
});

test.each(['5-3', '0-16384', 'a', '-1'])('the range %s is refused', (text) => {
  expect(() => parseSlots(text)).toThrow(withCode('BAD_OPTION', /^slots: .*16383/));
});
