import { expect, test } from 'vitest';
import { withCode } from '../../test/support/with-code.ts';
import { checkOptions } from '../cluster/options/options-schema.ts';
import { nearestName, parseDuration, parseSwitch, parseTags, splitList } from './setting-text.ts';

test('lists are split at commas and line breaks, without spaces and empty items', () => {
  expect(splitList('a, b,\nc,')).toEqual(['a', 'b', 'c']);
  expect(splitList('one\\, two')).toEqual(['one, two']);
  expect(splitList(' ')).toEqual([]);
});

test('a comma separates tags only if another tag follows', () => {
  expect(parseTags(['role=db, zone=b,', 'rack=3'])).toEqual({ role: 'db', zone: 'b', rack: '3' });
  expect(parseTags(['zone=eu-west,1'])).toEqual({ zone: 'eu-west,1' });
  expect(parseTags(['query=a=1\\,b=2', 'role = a=b'])).toEqual({ query: 'a=1,b=2', role: 'a=b' });
  expect(parseTags(['none='])).toEqual({ none: '' });
});

test.each(['role', '=x', ' = x'])('the tag %j is refused everywhere in the same words', (text) => {
  const message = `write tags as key=value, not ${text.trim()}`;
  expect(() => parseTags(['zone=b', text])).toThrow(withCode('BAD_OPTION', message));
  for (const tags of [text, [text]]) {
    expect(() => checkOptions({ name: 'a', tags: tags as never })).toThrow(
      withCode('BAD_OPTION', `tags: ${message}`),
    );
  }
});

test('a tag cannot have two values', () => {
  expect(parseTags(['role=db', 'role=db'])).toEqual({ role: 'db' });
  expect(() => parseTags(['role=web,role=db'])).toThrow(withCode('BAD_OPTION', /web or role=db/));
});

test('times have units', () => {
  const times = ['250', '250ms', '5s', '0.5 s', '2min', '2m', '1h', '1d', '1e3'];
  expect(times.map((text) => parseDuration(text))).toEqual([
    250, 250, 5000, 500, 120_000, 120_000, 3_600_000, 86_400_000, 1000,
  ]);
  expect(parseDuration('5', 's')).toBe(5000);
  for (const text of ['', 's', 'soon', '5 parsecs', '1,5s', 'Infinity']) {
    expect(parseDuration(text)).toBeUndefined();
  }
});

test('yes and no have the words that templates write', () => {
  expect(['1', 'true', 'Yes', 'ON'].map(parseSwitch)).toEqual([true, true, true, true]);
  expect(['0', 'False', 'no', 'off'].map(parseSwitch)).toEqual([false, false, false, false]);
  expect(parseSwitch('perhaps')).toBeUndefined();
});

test('the nearest name ignores spelling and some letters', () => {
  const known = ['name', 'joinTimeoutMs', 'dataDir'];
  expect(
    ['nmae', 'join-timeout', 'JOIN_TIMEOUT', 'datadir', 'port'].map((name) =>
      nearestName(name, known),
    ),
  ).toEqual(['name', 'joinTimeoutMs', 'joinTimeoutMs', 'dataDir', undefined]);
  expect(nearestName('jion', ['jist', 'join'])).toBe('join'); // Swapped letters.
});

test('programs may pass settings as text, and an empty text counts as not given', () => {
  const given = {
    name: ' a ',
    seeds: 'b, c:1',
    tags: 'role=db, zone=b',
    joinTimeoutMs: '5s',
    retry: 'yes',
    advertise: '',
    bind: '',
    tuning: { probeIntervalMs: '2s', helpers: '1', doubt: 'off' },
  };
  expect(checkOptions(given as never)).toMatchObject({
    name: 'a',
    seeds: ['b', 'c:1'],
    tags: { role: 'db', zone: 'b' },
    joinTimeoutMs: 5000,
    retry: true,
    bind: '127.0.0.1:7946',
    tuning: { probeIntervalMs: 2000, helpers: 1, doubt: false },
  });
  expect(checkOptions(given as never)).not.toHaveProperty('advertise');
  expect(checkOptions({ name: 'a', secret: ' ' }).secret).toEqual([]); // Refused later.
});

test.each([
  ['7947', /host:port.*10\.0\.0\.4:7946.* 7947$/],
  ['/etc/hearsay', /host:port/],
  ['http://127.0.0.1:7946', /host:port/],
  ['${SEEDS}', /host:port/],
  ['::1', /^seeds: .*\[::1\].* ::1$/],
])('the seed %s is refused with an example', (seeds, message) => {
  expect(() => checkOptions({ name: 'a', seeds: seeds as never })).toThrow(
    withCode('BAD_OPTION', message),
  );
});
