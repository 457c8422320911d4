import { expect, test } from 'vitest';
import { namesToTry } from './search-domains.ts';

test.each([
  ['x.y', '', {}, 'x.y'],
  ['x', 'search a b', {}, 'x.a x.b x'],
  ['x.y', 'search a b', {}, 'x.y x.y.a x.y.b'],
  ['x.y.', 'search a\noptions ndots:5', {}, 'x.y.'],
  ['x.y', 'search a\noptions edns0 ndots:2 # ndots:1', {}, 'x.y.a x.y'],
  ['x', 'search a\noptions ndots:5\noptions ndots:0', {}, 'x x.a'],
  ['x', 'search a\ndomain b\n# search c', {}, 'x.b x'],
  ['x', 'search a. . a\r\n', {}, 'x.a x'],
  ['x', 'search a', { LOCALDOMAIN: 'b c' }, 'x.b x.c x'],
  ['x', 'search a', { LOCALDOMAIN: '' }, 'x'],
  ['x.y', 'search a\noptions ndots:1', { RES_OPTIONS: 'ndots:2' }, 'x.y.a x.y'],
])('%s with %j and %j is tried as %s', (name, config, env, expected) => {
  expect(namesToTry(name, config, env, 'box').join(' ')).toBe(expected);
});

test("without a search line, the host name's domain is searched", () => {
  const tried = (config: string) => namesToTry('x', config, {}, 'box.example.test');
  expect(tried('nameserver 127.0.0.1')).toEqual(['x.example.test', 'x']);
  expect(tried('search a')).toEqual(['x.a', 'x']);
  expect(tried('search .')).toEqual(['x']);
});
