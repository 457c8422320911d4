import { expect, test } from 'vitest';
import { counterText } from './counter-names.ts';

test.each([
  [1, 'publishers', '1 publisher'],
  [2, 'publishers', '2 publishers'],
  [1, 'event links', '1 event link'],
  [1, 'eventFetches', '1 event fetch'],
  [1, 'queries remembered', '1 query remembered'],
  [1, 'heard', '1 by other members'],
  [1, 'paused', '1 because this node was paused'],
  [1, 'bytes of state and map', '1 byte of state and map'],
  [3, 'dialsOpened', '3 dials opened'],
])('%d of "%s" is shown as "%s"', (count, key, text) => {
  expect(counterText(count, key)).toBe(text);
});
