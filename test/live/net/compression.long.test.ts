import { expect, test } from 'vitest';
import { drawSecret } from '../../../src/live/net/secret.ts';
import { withCode } from '../../support/with-code.ts';
import { joinForTest } from '../join-for-test.ts';

test.each([true, false])('a large message arrives whole (both compress: %s)', async (compress) => {
  const options = { bind: '127.0.0.1:0', secret: drawSecret() };
  const a = await joinForTest({ ...options, name: 'a', compress: true });
  const b = await joinForTest({ ...options, name: 'b', compress, seeds: [a.self.address] });
  a.receive('echo', ({ payload }) => payload);
  const text = 'gossip '.repeat(100_000);
  for (let i = 0; i < 5; i++) expect(await b.send('a', 'echo', text)).toBe(text);
  expect(a.counters().host!.streamBytesOut < 2 * text.length).toBe(compress);
});

test('compression without encryption is refused', async () => {
  const joined = joinForTest({ name: 'a', bind: '127.0.0.1:0', compress: true, insecure: true });
  await expect(joined).rejects.toThrow(withCode('BAD_OPTION', 'secret'));
});
