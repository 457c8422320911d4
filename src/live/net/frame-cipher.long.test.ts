import { createCipheriv, createSecretKey } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameCipher } from './frame-cipher.ts';

const [FORTH, BACK] = [createSecretKey(Buffer.alloc(32, 1)), createSecretKey(Buffer.alloc(32, 2))];
const [HEAD, BODY] = [Buffer.from('head'), Buffer.from('body')];

function sealedAs(number: number): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(number, 8);
  const cipher = createCipheriv('aes-256-gcm', FORTH, nonce).setAAD(HEAD);
  return Buffer.concat([cipher.update(BODY), cipher.final(), cipher.getAuthTag()]);
}

test('the nonce of a frame is its number, however often either side prepares', async () => {
  const preparingSides = fc.array(fc.constantFrom(0, 1));
  await fc.assert(
    fc.property(fc.array(preparingSides, { maxLength: 200, size: 'max' }), (frames) => {
      const sides = [new FrameCipher(FORTH, BACK), new FrameCipher(BACK, FORTH)] as const;
      for (const [number, preparing] of frames.entries()) {
        for (const side of preparing) sides[side].prepare();
        const sealed = Buffer.concat(sides[0].seal(HEAD, BODY).slice(1));
        expect(sealed).toEqual(sealedAs(number));
        expect(sides[1].unseal(HEAD, sealed)).toEqual(BODY);
      }
    }),
  );
});
