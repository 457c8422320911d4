import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DirectPayload } from './messages.ts';
import { sizeOf, StreamWindow } from './stream-window.ts';

function item(position: number, length: number): DirectPayload {
  return { id: 1, kind: 'item', name: '', position, bytes: new Uint8Array(length), deadlineMs: 0 };
}

test('items come out once and in order, however they are shuffled and repeated', async () => {
  let position = 0;
  const sent = Array.from({ length: 30 }, (_, i) => {
    const each = item(position, i % 4);
    position += sizeOf(each.bytes);
    return each;
  });
  await fc.assert(
    fc.property(fc.shuffledSubarray([...sent, ...sent], { minLength: 60 }), (arrived) => {
      const window = new StreamWindow();
      expect(arrived.flatMap((each) => window.accept(each))).toEqual(sent);
    }),
  );
});

test('a sender that ignores the window gets nothing stored beyond it', () => {
  const window = new StreamWindow();
  const inOrder = Array.from({ length: 2000 }, (_, i) => window.accept(item(300 * i, 0)));
  expect(inOrder.flat()).toHaveLength(874);

  const overlapped = new StreamWindow();
  for (let i = 1; i <= 10; i++) overlapped.accept(item(300 + i, 2 ** 20));
  overlapped.accept(item(300, 0));
  expect(overlapped.accept(item(0, 0))).toHaveLength(1);
});
