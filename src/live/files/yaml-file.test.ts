import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { YamlFile } from './yaml-file.ts';

const path = join(temporaryFolder(), 'file');

function read(text: string): YamlFile {
  writeFileSync(path, text);
  return new YamlFile(path);
}

test('JSON and YAML give the same data and positions', () => {
  const json = '{ "a": "x\\": \\\\",\n  "b": [{ "c": 1 }, { "c": "c\\":" }] }';
  const [fromJson, fromYaml] = [read(json), read(`# YAML\n${json}`)];
  expect(fromJson.data).toEqual({ a: 'x": \\', b: [{ c: 1 }, { c: 'c":' }] });
  expect(fromYaml.data).toEqual(fromJson.data);
  const offset = fromJson.nearestOffset(['b', '1', 'c']);
  expect(fromJson.errorAt(offset, 'wrong').message).toMatch(/:2:28: wrong$/);
});

test.each([
  ['{ "a": 1,\n  "a": 2 }', /:2:3: .*unique/],
  ['{ "a": 1,\n  "b": ] }', /:2:8: /],
  ['[1]', /:1:1: /],
])('%s is refused with its place', (text, message) => {
  expect(() => read(text)).toThrow(withCode('BAD_OPTION', message));
});

test.each([
  'token: |s3cret',
  'token: >s3cret',
  '{ a: 1 }\n]s3cret',
  'token: "s3cret',
  'token: !s3cret!',
])('the error for %j does not quote the file', (text) => {
  expect(() => read(text)).toThrow(withCode('BAD_OPTION', /^(?!.*s3cret).*:\d+: /));
});

test('any JSON object is read as JSON.parse reads it', async () => {
  const object = fc.dictionary(
    fc.string({ unit: 'binary' }),
    fc.jsonValue({ stringUnit: 'binary' }),
  );
  await fc.assert(
    fc.property(object, fc.constantFrom('', '  ', '\t'), (value, indent) => {
      const content = JSON.stringify(value, undefined, indent);
      expect(new YamlFile('a.json', { content }).data).toEqual(JSON.parse(content));
    }),
  );
});
