import { expect, test } from 'vitest';
import { Xoshiro128 } from '../index.ts';
import { ForgottenSenders } from './forgotten-senders.ts';

test('the filter finds all dropped senders, and few others', () => {
  const random = new Xoshiro128(1);
  const draw = (): string =>
    [random.u32(), random.u32()].map((word) => word.toString(16).padStart(8, '0')).join('');
  const senders = Array.from({ length: 50_000 }, draw);
  const forgotten = new ForgottenSenders();
  expect(senders.some((sender) => forgotten.has(sender))).toBe(false);
  for (const sender of senders) forgotten.add(sender);
  expect(senders.every((sender) => forgotten.has(sender))).toBe(true);
  const wrong = Array.from({ length: 20_000 }, draw).filter((sender) => forgotten.has(sender));
  expect(wrong.length).toBeLessThan(20_000 / 200);
});
