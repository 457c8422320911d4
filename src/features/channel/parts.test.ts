import { expect, test } from 'vitest';
import { INCOMPLETE_BYTES_MAX, PartJoiner, partsOf } from './parts.ts';

const bodyOf = (first: number) => Uint8Array.from({ length: 70_000 }, (_, i) => (first + i) % 251);

test('the end of one message does not complete another one of the same size', () => {
  const parts = [1, 2, 3].flatMap((first) => [...partsOf(bodyOf(first))]);
  const joiner = new PartJoiner();
  const joined = [0, 3, 4, 5].map((seq) => joiner.add('a', parts[seq]!, seq, 0));
  expect(joined).toEqual([undefined, undefined, undefined, bodyOf(3)]);
  expect([joiner.bytes, joiner.dropped]).toEqual([0, 1]);
});

test('messages that are never completed are limited, counted and forgotten', () => {
  const [first] = partsOf(new Uint8Array(2 ** 20));
  const joiner = new PartJoiner();
  for (let sender = 0; sender < 70; sender++) joiner.add(sender, first!, 0, 0);
  expect([joiner.bytes, joiner.dropped]).toEqual([INCOMPLETE_BYTES_MAX, 6]);
  joiner.removeExpired(60_000);
  expect([joiner.bytes, joiner.dropped]).toEqual([0, 70]);
});
