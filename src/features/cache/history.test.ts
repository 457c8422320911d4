import { expect, test } from 'vitest';
import { History, RemoteVector } from './history.ts';
import { ORIGINS_MAX } from './messages.ts';

const HOUR_MS = 3_600_000;
const deletion = (origin: number, seq: number, name = 'k') =>
  ({ origin, seq, cache: 'c', scope: 'key', name, isOwnedSet: false }) as const;

test('a lost change makes a member seem behind, until a sync repeats it', () => {
  const [history, vector] = [new History(), new RemoteVector()];
  history.add(deletion(1, 1), 0);
  history.add(deletion(2, 1), 0);
  vector.apply(history.progressSince(1, 0), 0);
  expect([vector.version, history.outdates(vector, 0, () => true)]).toEqual([0, true]);
  vector.apply(history.progressSince(vector.version, 0), 0);
  expect([vector.version, history.outdates(vector, 0, () => true)]).toEqual([2, false]);
});

test('a copy is refused if its sender lags by more than is remembered', () => {
  const history = new History();
  const isRefused = () => history.outdates(new RemoteVector(), 0, () => false);
  history.add(deletion(1, 1), 0);
  expect(isRefused()).toBe(false);
  for (let seq = 2; seq <= 10_000; seq++) history.add(deletion(1, seq), 0);
  expect(isRefused()).toBe(true);
});

test('a forgotten origin does not come back as a missed one', () => {
  const history = new History();
  const origins = Array.from({ length: 2 * ORIGINS_MAX }, (_, id) => ({
    id,
    seq: 1,
    atMs: id * 1000,
  }));
  for (const origin of origins) history.advance(origin);
  expect([history.size, history.missing(origins, 2 * HOUR_MS)]).toEqual([ORIGINS_MAX, []]);
  expect(
    history.missing([{ id: -1, seq: 1, atMs: (ORIGINS_MAX + 5) * 1000 }], 2 * HOUR_MS),
  ).toHaveLength(1);
  history.removeExpired(27 * HOUR_MS);
  expect([history.size, history.missing(origins, 27 * HOUR_MS)]).toEqual([0, []]);
});
