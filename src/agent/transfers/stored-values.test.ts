import { expect, test } from 'vitest';
import { translateMapChange } from '../../features/state/api/changes.ts';
import { contentOf } from '../../features/state/entries/content.ts';
import { noticeJson } from './stored-values.ts';

const crypto = { sha256: () => new Uint8Array(32) } as never;
const long = '€'.repeat(50_000);

function jsonOf(kind: 'json' | 'bytes', text: string) {
  const content = contentOf(Buffer.from(text), crypto);
  const value = { kind, ...content.reference, content };
  const event = { type: 'map-changed', key: 'a', value, before: value, stamp: undefined } as const;
  const json = noticeJson('[', translateMapChange(event), ']');
  const chunks = typeof json === 'string' ? [json] : [...json.chunks];
  const whole = Buffer.concat(chunks.map((chunk) => Buffer.from(chunk))).toString();
  return { isShared: chunks.includes(content.chunks[0]!), whole };
}

test('a large value is sent from its chunks', () => {
  const { isShared, whole } = jsonOf('json', JSON.stringify([long]));
  expect(isShared).toBe(true);
  expect(JSON.parse(whole)).toEqual([{ type: 'map-changed', key: 'a', value: [long] }]);
  const base64 = Buffer.from(`${long}x`).toBase64();
  expect(JSON.parse(jsonOf('bytes', `${long}x`).whole)).toMatchObject([{ base64 }]);
});

test.for([`"${long}"},{"key":"b","value":1`, `[\n\n"${long}"]`, `[\r"${long}"]`])(
  'value %# from another program stays one value on one line',
  (text) => {
    const { whole } = jsonOf('json', text);
    expect([JSON.parse(whole).length, /[\r\n]/.test(whole)]).toEqual([1, false]);
  },
);
