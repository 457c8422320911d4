import { expect, test } from 'vitest';
import { Reading } from './reading.ts';

test.each([
  [0, 100],
  [100, 100],
  [500, 20],
  [5000, 10],
])('in a cluster of %i nodes, at most %i are asked', (clusterSize, most) => {
  const reading = new Reading(clusterSize);
  const places = Array.from({ length: 200 }, (_, i) => `127.0.0.1:${i}`);
  expect(places.filter((place) => reading.startAsking(place))).toHaveLength(most);
});
