import original from 'string-width';
import { expect, test } from 'vitest';
import { stringWidth } from './string-width.ts';

test('agrees with the package, with or without loading it', () => {
  const letters = Array.from({ length: 0x3100 }, (_, code) => `a${String.fromCodePoint(code)}`);
  const texts = [...letters, '节点', '👩‍👩‍👧', '✔️'];
  expect(texts.filter((text) => stringWidth(text) !== original(text))).toEqual([]);
});
