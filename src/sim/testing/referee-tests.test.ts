import { describe, expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import type { Referee, RefereeRecord } from '../../cluster/options/referee.ts';
import { memoryReferee } from './memory-referee.ts';
import { refereeTests, type RefereeTestOptions } from './referee-tests.ts';

/** Parts of a referee. Each default is right. */
interface Parts {
  readonly key?: (cluster: string) => string;
  readonly missing?: RefereeRecord | null;
  readonly cachesReads?: boolean;
  readonly accepts?: (given: string | undefined, stored: string | undefined) => boolean;
  /** True if other calls can run between the comparison and the write. */
  readonly pauses?: (given: string | undefined) => boolean;
  readonly version?: (stored: string | undefined, writes: number) => string;
  readonly stored?: (text: string) => string;
  readonly wallMs?: () => number;
}

function storeOf(parts: Parts): RefereeTestOptions {
  const { key = (cluster) => cluster, accepts = (given, stored) => given === stored } = parts;
  const { version: next = (_, writes) => `${writes}`, wallMs = Date.now } = parts;
  const records = new Map<string, RefereeRecord>();
  let writes = 0;
  const connect = (): Referee => {
    let cached: RefereeRecord | undefined;
    return {
      async read({ cluster }) {
        if (!parts.cachesReads || !cached) cached = records.get(key(cluster));
        return { record: cached ?? parts.missing!, wallMs: wallMs() };
      },
      async replace({ cluster, version, text }) {
        const old = records.get(key(cluster))?.version;
        if (!accepts(version, old)) return { record: undefined, wallMs: wallMs() };
        if (parts.pauses?.(version)) await Promise.resolve();
        const record = { text, version: next(old, ++writes) };
        records.set(key(cluster), { ...record, text: parts.stored?.(text) ?? text });
        return { record, wallMs: wallMs() };
      },
    };
  };
  return { connect, now: Date.now, remove: (cluster) => records.delete(key(cluster)) };
}

describe('memoryReferee', () => {
  const referee = memoryReferee();
  test.each(refereeTests({ connect: () => referee, now: Date.now }))('$name', async ({ run }) => {
    await expect(run()).resolves.toBeUndefined();
  });
});

test('a right referee with a clock and deletions passes, also twice', async () => {
  const tests = refereeTests(storeOf({}));
  await expect(Promise.all([...tests, ...tests].map(({ run }) => run()))).resolves.toBeDefined();
});

/** Words of a test's name, with a fault that the test must find. */
const FAULTS: readonly (readonly [string, string, Parts])[] = [
  ['no record', 'an empty record', { missing: { text: '', version: '0' } }],
  ['no record', 'null', { missing: null }],
  ['all clients', 'a cache', { cachesReads: true }],
  ['client create', 'a check before the insert', { pauses: (given) => given === undefined }],
  ['client replace', 'a check before the update', { pauses: (given) => given !== undefined }],
  ['client replace', 'no winner', { accepts: (given) => given === undefined }],
  ['already exists', 'an upsert', { accepts: (given, stored) => !given || given === stored }],
  ['outdated', 'no comparison', { accepts: (given, stored) => !given === !stored }],
  ['new version', 'a counter that wraps', { version: (_, writes) => `${writes % 4}` }],
  ['new version', 'numbers', { version: (_, writes) => writes as never }],
  ['isolates', 'one record', { key: () => '' }],
  ['isolates', 'folded case', { key: (cluster) => cluster.toLowerCase() }],
  ['isolates', 'replaced signs', { key: (cluster) => cluster.replaceAll(/\W/g, '-') }],
  ['unchanged', 'parsed JSON', { stored: (text) => JSON.stringify(JSON.parse(text)) }],
  ['unchanged', 'normalized Unicode', { stored: (text) => text.normalize() }],
  ['unchanged', 'lost backslashes', { stored: (text) => text.replaceAll('\\\\', '\\') }],
  ['unchanged', 'doubled quotes', { stored: (text) => text.replaceAll("'", "''") }],
  ['250 kB', 'a short column', { stored: (text) => text.slice(0, 240_000) }],
  ['the time', 'seconds', { wallMs: () => Date.now() / 1000 }],
  ['the time', 'local time', { wallMs: () => Date.now() + 3_600_000 }],
  ['the time', 'text', { wallMs: () => `${Date.now()}` as never }],
  ['deleted record', 'an upsert', { accepts: (given, stored) => !stored || given === stored }],
  ['after a deletion', 'a counter in the record', { version: (old) => `${Number(old ?? 0) + 1}` }],
];

test.each(FAULTS)('the test "%s" finds %s', async (words, _, parts) => {
  const { run } = refereeTests(storeOf(parts)).find(({ name }) => name.includes(words))!;
  await expect(run()).rejects.toThrow(withCode('REFEREE_FAILED'));
});

test('each test has a fault that it finds', () => {
  const names = refereeTests(storeOf({})).map(({ name }) => name);
  expect(names.filter((name) => !FAULTS.some(([words]) => name.includes(words)))).toEqual([]);
});

test.each([
  memoryReferee(),
  { connect: memoryReferee },
  { connect: memoryReferee, now: Date.now, remove: true },
])('refuses wrong options', (options) =>
  expect(() => refereeTests(options as never)).toThrow(withCode('BAD_OPTION')),
);
