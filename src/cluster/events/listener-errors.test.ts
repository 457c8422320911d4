import { expect, test } from 'vitest';
import { ListenerErrors } from './listener-errors.ts';

test('all errors are counted, and each listener is logged at most every ten seconds', () => {
  let now = 0;
  const logged: [string, number][] = [];
  const errors = new ListenerErrors(
    () => now,
    (text, count) => logged.push([text.split(': ')[1]!, count]),
  );
  const [noisy, other] = [() => {}, () => {}];
  for (; now <= 10_000; now++) errors.add('topic', noisy, `noisy ${now}`);
  errors.add('topic', other, 'other');
  expect(errors.count).toBe(10_002);
  expect(logged).toEqual([
    ['noisy 0', 1],
    ['noisy 10000', 10_000],
    ['other', 1],
  ]);
});

test('a listener that is no function is reported like one that throws', () => {
  const logged: string[] = [];
  const errors = new ListenerErrors(
    () => 0,
    (text) => logged.push(text),
  );
  errors.add('map-changed', undefined, 'not a function');
  expect(logged).toEqual(['a listener for map-changed threw: not a function']);
});
