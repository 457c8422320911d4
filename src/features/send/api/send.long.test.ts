import { expect, test } from 'vitest';
import { pair } from '../../../../test/calls/send-pair.ts';

test('a member that hangs takes only its share of the open requests', async () => {
  const { a, c, settle } = await pair();
  c.receive('echo', () => 'healthy');
  const codes = new Set<string>();
  for (let i = 0; i < 65_537; i++) a.send('b', 'hang').catch(({ code }) => codes.add(code));
  expect(await settle(a.send('c', 'echo'))).toEqual(['healthy']);
  expect([...codes]).toEqual(['QUEUE_FULL']);
});
