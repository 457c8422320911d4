import { expect, test } from 'vitest';
import { ed25519 } from './ed25519.ts';

test('keys and signatures are those of RFC 8032, and wrong ones are refused', () => {
  const key = Buffer.from(
    '9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60',
    'hex',
  );
  const empty = new Uint8Array();
  const [publicKey, signature] = [ed25519.publicKeyOf(key), ed25519.sign(empty, key)];
  expect(Buffer.from(publicKey).toString('hex')).toMatch(/^d75a980182b10ab7.{48}$/);
  expect(Buffer.from(signature).toString('hex')).toMatch(/^e5564300c360ac72.{112}$/);
  expect(ed25519.verify(empty, signature, publicKey)).toBe(true);
  expect(ed25519.verify(Uint8Array.of(0), signature, publicKey)).toBe(false);
  expect(ed25519.verify(empty, empty, publicKey)).toBe(false);
  expect(ed25519.verify(empty, signature, empty)).toBe(false);
});
