import { expect, test } from 'vitest';
import { ChunkService } from './chunk-service.ts';

const value = { length: 16_000_000, hash: 'a' };
const other = { length: 16_000_000, hash: 'b' };

function drain(service: ChunkService, now: number): string[] {
  const sent: string[] = [];
  for (let next = service.next(now); next !== undefined; next = service.next(now)) {
    sent.push(`${next.to}${next.reference.hash}${next.index}`);
  }
  return sent;
}

test('sends at most four chunks at a time; members take turns', () => {
  const service = new ChunkService();
  service.handleRequest(1, value, [0, 1, 2, 3]);
  service.handleRequest(2, value, [7, 8]);
  service.handleRequest(3, value, [9]);
  expect(drain(service, 0)).toEqual(['1a0', '2a7', '3a9', '1a1']);
  // Member 1 has received chunk 0, because it no longer lists it.
  service.handleRequest(1, value, [1, 2, 3, 4]);
  expect(drain(service, 10)).toEqual(['2a8']);
  service.handleRequest(2, value, []);
  expect(drain(service, 20)).toEqual(['1a2', '1a3']);
});

test.each([
  [600, 60],
  [24_000, 10],
])('of values with %i bytes, %i are in flight', (length, count) => {
  const service = new ChunkService();
  for (let member = 0; member < 20; member++) {
    for (const hash of 'abcd') service.handleRequest(member, { length, hash }, [0]);
  }
  expect(drain(service, 0)).toHaveLength(count);
});

test('the values requested by one member take turns', () => {
  const service = new ChunkService();
  service.handleRequest(1, value, [0, 1]);
  service.handleRequest(1, other, [5]);
  expect(drain(service, 0)).toEqual(['1a0', '1b5', '1a1']);
});

test('does not send a chunk twice if it is requested again while in flight', () => {
  const service = new ChunkService();
  service.handleRequest(1, value, [0]);
  expect(drain(service, 0)).toEqual(['1a0']);
  service.handleRequest(1, value, [0]);
  expect(drain(service, 1000)).toEqual([]);
});

test('a chunk without acknowledgement counts as lost after 2 s', () => {
  const service = new ChunkService();
  service.handleRequest(1, value, [0, 1, 2, 3]);
  expect(drain(service, 0)).toHaveLength(4);
  service.handleRequest(2, value, [0]);
  expect(drain(service, 1999)).toEqual([]);
  expect(drain(service, 2000)).toEqual(['2a0']);
  expect(service.size).toBe(1);
  service.handleRequest(1, value, [0]);
  expect(drain(service, 2001)).toEqual(['1a0']);
});

test('forgets the requests of a member', () => {
  const service = new ChunkService();
  service.handleRequest(1, value, [0, 1]);
  drain(service, 0);
  service.forget(1);
  service.forget(2);
  expect(service.size).toBe(0);
});

test('limits members, values of a member and chunks of a value', () => {
  const service = new ChunkService();
  for (let member = 0; member < 64; member++)
    expect(service.handleRequest(member, value, [1])).toBe(true);
  expect(service.handleRequest(64, value, [1])).toBe(false);
  expect(service.handleRequest(64, value, [])).toBe(true); // No request.
  for (const hash of ['b', 'c', 'd'])
    expect(service.handleRequest(0, { ...value, hash }, [1])).toBe(true);
  expect(service.handleRequest(0, { ...value, hash: 'e' }, [1])).toBe(false);
  expect(service.refused).toBe(2);
  const one = new ChunkService();
  one.handleRequest(1, value, [1, 2, 3, 4, 5, 6, 7, 8]);
  one.handleRequest(1, other, []);
  expect(drain(one, 0)).toEqual(['1a1', '1a2', '1a3', '1a4']);
});
