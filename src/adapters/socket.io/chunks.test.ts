import { expect, test } from 'vitest';
import { MessageChunks } from './chunks.ts';

test('does not join the start of one message with the end of another', () => {
  const chunks = new MessageChunks();
  const split = () => chunks.split(Buffer.alloc(1_500_000));
  const lengths = [split()[0], split()[1], ...split()].map(
    (chunk) => chunks.join('a', chunk)?.length,
  );
  expect(lengths).toEqual([undefined, undefined, undefined, 1_500_000]);
});
