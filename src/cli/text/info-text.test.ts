import { expect, test } from 'vitest';
import { zoneFields } from './info-text.ts';

test('zones that are off are shown as off', () => {
  expect(zoneFields({ zone: null, zones: null, zonesOmitted: 0 })).toEqual([['zones', 'off']]);
  expect(zoneFields({ zone: 'a', zones: null, zonesOmitted: 0 })).toEqual([
    ['zones', 'off; zone=a is an ordinary tag'],
  ]);
});

test('many zones and long names are cut, and names stay text', () => {
  const zone = { name: `\u001B${'x'.repeat(400)}`, members: 2, relays: ['a', 'b'] };
  const zones = Array.from({ length: 64 }, () => zone);
  const rows = zoneFields({ zone: 'a', zones, zonesOmitted: 6 }).map(([, text]) => text);
  expect(rows).toHaveLength(12);
  expect(rows[1]).toMatch(/^\\u\{1b\}x{33}…: 2 members, relays a, b$/);
  expect(rows.at(-1)).toBe('and 60 more');
});
