import { expect, test } from 'vitest';
import { connectionLimits } from './connection-limits.ts';

test.each([
  ['256', 512],
  ['1024', 512],
  ['3000', 1500],
  ['524288', 2048],
  ['unlimited', 2048],
])('a process with %s open files has %i connections', (soft, all) => {
  const limits = `Max processes  99  99  processes\nMax open files  ${soft}  524288  files\n`;
  expect(connectionLimits(limits).all).toBe(all);
});

test('a system that does not show its limits gets the highest ones', () => {
  expect(connectionLimits('')).toEqual({ all: 2048, unidentified: 512, unidentifiedPerIp: 256 });
});
