import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readReply, type Reply } from './resp.ts';

async function read(text: string): Promise<Reply | undefined> {
  let at = 0;
  return readReply({ read: async (length) => Buffer.from(text.slice(at, (at += length))) });
}

test.each([
  ['+OK\r\n', { isError: false, text: 'OK' }],
  ['-ERR no\r\n', { isError: true, text: 'ERR no' }],
  ['$2\r\n\r\n\r\n', { isError: false, text: '\r\n' }],
  ['$2\r\nabcd', undefined],
  ['$-1\r\n', undefined],
  ['$4194305\r\n', undefined],
  [`+${'a'.repeat(9999)}`, undefined],
  ['HTTP/1.1 400 Bad Request', undefined],
])('the reply %j is read or refused', async (text, reply) => {
  expect(await read(text)).toEqual(reply);
});

test('endless data ends with a refusal, within the limit for a reply', async () => {
  const start = fc.constantFrom('$', '$9', '+', '-', '');
  const endless = fc.uint8Array({ minLength: 1, maxLength: 9 });
  await fc.assert(
    fc.property(start, endless, async (text, bytes) => {
      let used = 0;
      const replay = async (length: number): Promise<Buffer> => {
        const end = (used += length);
        if (end <= text.length) return Buffer.from(text.slice(end - length, end));
        return Buffer.alloc(length, bytes);
      };
      await readReply({ read: replay });
      expect(used).toBeLessThan(4000);
    }),
  );
});
