import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128, type Peer } from '../../../core/index.ts';
import { pureCrypto } from '../../../sim/sha256.ts';
import { ChunkSet } from './chunk-set.ts';
import { CHUNK_BYTES, contentOf, joinChunks, type Content } from '../entries/content.ts';
import { ContentFetch, HASH_LIST } from './content-fetch.ts';

const random = new Xoshiro128(7);
const small = contentOf(new Uint8Array(1000).fill(7), pureCrypto);
const large = contentOf(
  new Uint8Array(5 * CHUNK_BYTES + 17).map((_, i) => (i * 7 + (i >> 9)) & 0xff),
  pureCrypto,
);
const COUNT = large.chunks.length;
const full = ChunkSet.full(COUNT);

function some(...indices: number[]): ChunkSet {
  const set = new ChunkSet(COUNT);
  for (const index of indices) set.add(index);
  return set;
}

function part({ list, chunks }: Content, index: number): Uint8Array {
  return index === HASH_LIST ? list : chunks[index]!;
}

function expectWhole(fetch: ContentFetch): void {
  const whole = joinChunks(large);
  const bytes = joinChunks(fetch.content);
  expect(bytes).toHaveLength(whole.length);
  expect(bytes.every((byte, i) => byte === whole[i])).toBe(true);
}

/** Delivers each requested chunk at once. Returns the number of chunks by partner. */
function deliverAll(fetch: ContentFetch, now: number): Map<Peer, number> {
  const delivered = new Map<Peer, number>();
  while (!fetch.isDone) {
    const asked = fetch.chooseRequests(now, random, 4);
    expect(asked.length).toBeGreaterThan(0);
    for (const peer of asked) {
      for (const index of fetch.requestedFrom(peer)) {
        expect(fetch.handleChunk(peer, index, part(large, index), now)).toBe('taken');
        delivered.set(peer, (delivered.get(peer) ?? 0) + 1);
      }
    }
  }
  return delivered;
}

test('a value with one chunk needs no list of hashes', () => {
  const fetch = new ContentFetch(small.reference, pureCrypto, 0);
  fetch.addPartner(1);
  expect(fetch.chooseRequests(0, random, 4)).toEqual([1]);
  expect(fetch.requestedFrom(1)).toEqual([0]);
  expect(fetch.handleChunk(1, 0, small.chunks[0]!, 5)).toBe('taken');
  expect(fetch.isDone).toBe(true);
  expect(joinChunks(fetch.content)).toEqual(joinChunks(small));
  expect(fetch.content.list).toEqual(small.list);
});

test('requests the list of hashes first, then chunks from all partners', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  for (const peer of [1, 2, 3]) fetch.handleChunkSet(peer, full, 0);
  expect(fetch.chooseRequests(0, random, 4)).toEqual([1]);
  expect(fetch.requestedFrom(1)).toEqual([HASH_LIST]);
  expect(fetch.handleChunk(1, HASH_LIST, large.list, 1)).toBe('taken');
  const delivered = deliverAll(fetch, 2);
  expect(new Set(delivered.keys())).toEqual(new Set([1, 2, 3]));
  expectWhole(fetch);
});

test('requests one chunk from a partner until it has delivered, then up to four', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, full, 0);
  fetch.chooseRequests(0, random, 4);
  fetch.handleChunk(1, HASH_LIST, large.list, 1);
  fetch.handleChunkSet(2, full, 1);
  fetch.chooseRequests(1, random, 8);
  expect(fetch.requestedFrom(1)).toHaveLength(4);
  expect(fetch.requestedFrom(2)).toHaveLength(1);
  expect(fetch.outstanding).toBe(5);
});

test('requests from a partner only the chunks that it has', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, some(), 0);
  expect(fetch.chooseRequests(0, random, 4)).toEqual([]);
  fetch.handleChunkSet(1, some(3), 0);
  fetch.chooseRequests(0, random, 4);
  expect(fetch.requestedFrom(1)).toEqual([HASH_LIST]);
  fetch.handleChunk(1, HASH_LIST, large.list, 1);
  fetch.chooseRequests(1, random, 4);
  expect(fetch.requestedFrom(1)).toEqual([3]);
});

test('waits before it asks a partner again that sent a wrong chunk', () => {
  for (const bytes of [large.list.slice(32), large.list.map((byte) => byte ^ 1)]) {
    const fetch = new ContentFetch(large.reference, pureCrypto, 0);
    fetch.handleChunkSet(1, full, 0);
    fetch.chooseRequests(0, random, 4);
    expect(fetch.handleChunk(1, HASH_LIST, bytes, 1)).toBe('false');
    expect(fetch.chooseRequests(1, random, 4)).toEqual([]);
    fetch.handleChunkSet(2, full, 1);
    expect(fetch.chooseRequests(1, random, 4)).toEqual([2]);
  }
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, full, 0);
  fetch.chooseRequests(0, random, 4);
  fetch.handleChunk(1, HASH_LIST, large.list, 1);
  fetch.chooseRequests(1, random, 1);
  const [index] = fetch.requestedFrom(1);
  expect(fetch.handleChunk(1, index!, large.chunks[index!]!.slice(1), 1)).toBe('false');
  expect(fetch.have.size).toBe(0);
  expect(fetch.outstanding).toBe(0);
});

test('rejects a single chunk with a wrong hash or length', () => {
  for (const bytes of [small.chunks[0]!.slice(1), new Uint8Array(1000)]) {
    const fetch = new ContentFetch(small.reference, pureCrypto, 0);
    fetch.addPartner(1);
    fetch.chooseRequests(0, random, 4);
    expect(fetch.handleChunk(1, 0, bytes, 1)).toBe('false');
    expect(fetch.chunkOrList(HASH_LIST)).toBeUndefined();
  }
});

test('does not hash a chunk that was not requested', () => {
  let hashed = 0;
  const crypto = {
    sha256: (data: Uint8Array): Uint8Array => {
      hashed++;
      return pureCrypto.sha256(data);
    },
  };
  const fetch = new ContentFetch(small.reference, crypto, 0);
  expect(fetch.handleChunk(1, 0, small.chunks[0]!, 0)).toBe('unasked');
  fetch.addPartner(1);
  expect(fetch.handleChunk(1, 0, small.chunks[0]!, 0)).toBe('unasked');
  fetch.chooseRequests(0, random, 4);
  expect(fetch.handleChunk(1, 5, small.chunks[0]!, 0)).toBe('unasked');
  expect(hashed).toBe(0);
});

test('waits longer each time before it asks a partner without chunks again', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.addPartner(1);
  let now = 0;
  for (const quietMs of [500, 1000, 2000]) {
    expect(fetch.chooseRequests(now, random, 4)).toEqual([1]);
    fetch.handleUnavailable(1, full, true, now);
    expect(fetch.outstanding).toBe(0);
    expect(fetch.chooseRequests(now + quietMs - 1, random, 4)).toEqual([]);
    now += quietMs;
  }
  fetch.chooseRequests(now, random, 4);
  fetch.handleUnavailable(1, some(), false, now);
  expect(fetch.chooseRequests(now + 9_000, random, 4)).toEqual([]);
  fetch.handleChunkSet(1, some(2), now + 9_000); // Now it has a chunk.
  expect(fetch.chooseRequests(now + 9_000, random, 4)).toEqual([1]);
});

test('a report of missing chunks is valid for 10 s', () => {
  const fetch = new ContentFetch(small.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, new ChunkSet(1), 0);
  expect(fetch.chooseRequests(9_999, random, 4)).toEqual([]);
  expect(fetch.chooseRequests(10_000, random, 4)).toEqual([1]);
});

test('gives up a silent partner after 5 s, and asks another one before', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, full, 0);
  fetch.chooseRequests(0, random, 4);
  fetch.noteStatusSent(1, 0);
  expect(fetch.checkPartners(999)).toEqual([]);
  expect(fetch.checkPartners(1000)).toEqual([1]); // The request may be lost.
  fetch.noteStatusSent(1, 1000);
  fetch.handleChunkSet(2, full, 1000);
  expect(fetch.chooseRequests(1000, random, 4)).toEqual([2]);
  expect(fetch.handleChunk(2, HASH_LIST, large.list, 1001)).toBe('taken');
  expect(fetch.requestedFrom(1)).toEqual([]); // Cancelled at the slow partner.

  const alone = new ContentFetch(large.reference, pureCrypto, 0);
  alone.handleChunkSet(1, full, 0);
  alone.chooseRequests(0, random, 4);
  alone.noteStatusSent(1, 0);
  alone.checkPartners(1000);
  expect(alone.chooseRequests(1000, random, 4)).toEqual([]); // Already requested.
  expect(alone.checkPartners(5000)).toEqual([1]);
  expect(alone.requestedFrom(1)).toEqual([]);
  expect(alone.chooseRequests(5499, random, 4)).toEqual([]);
  expect(alone.chooseRequests(5500, random, 4)).toEqual([1]);
});

test('reports new chunks once to partners with missing chunks', () => {
  const fetch = new ContentFetch(small.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, new ChunkSet(1), 0);
  fetch.handleChunkSet(2, ChunkSet.full(1), 0);
  expect(fetch.checkPartners(0)).toEqual([]);
  fetch.chooseRequests(0, random, 4);
  fetch.handleChunk(2, 0, small.chunks[0]!, 1);
  expect(fetch.checkPartners(1)).toEqual([1]);
  fetch.noteStatusSent(1, 1);
  expect(fetch.checkPartners(2)).toEqual([]);
});

test('requests the chunks of a removed partner from another one', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, full, 0);
  fetch.chooseRequests(0, random, 4);
  fetch.forget(1);
  fetch.forget(9);
  fetch.handleChunkSet(2, full, 0);
  expect(fetch.chooseRequests(0, random, 4)).toEqual([2]);
});

test('limits partners, and replaces those without chunks', () => {
  const fetch = new ContentFetch(large.reference, pureCrypto, 0);
  fetch.handleChunkSet(1, some(), 0);
  for (let peer = 2; peer <= 16; peer++) fetch.handleChunkSet(peer, full, peer);
  expect(fetch.addPartner(17)).toBe(true);
  expect([...fetch.partners]).not.toContain(1);
  fetch.handleChunkSet(17, full, 20);
  expect(fetch.addPartner(18)).toBe(false);
});

function copyOf({ have }: ContentFetch): ChunkSet {
  return ChunkSet.fromBits(have.count, have.bits);
}

/** Members that fetch a value from each other, with lost messages and one bad member. */
function swarm(seed: number, members: number, lossOf: number, bad: 'wrong' | 'silent'): number {
  const chance = new Xoshiro128(seed);
  const fetches = Array.from(
    { length: members },
    () => new ContentFetch(large.reference, pureCrypto, 0),
  );
  const [SOURCE, BAD] = [members, members + 1];
  for (const fetch of fetches) for (const peer of [SOURCE, BAD]) fetch.addPartner(peer);
  let now = 0;
  for (; now < 60_000 && fetches.some((fetch) => !fetch.isDone); now += 50) {
    for (const [self, fetch] of fetches.entries()) {
      fetch.addPartner(chance.below(members));
      for (const peer of new Set([
        ...fetch.chooseRequests(now, chance, 4),
        ...fetch.checkPartners(now),
      ])) {
        fetch.noteStatusSent(peer, now);
        if (chance.float() < lossOf || peer === self) continue;
        if (peer < members) fetches[peer]!.handleChunkSet(self, copyOf(fetch), now);
        for (const index of fetch.requestedFrom(peer)) {
          if (chance.float() < lossOf) continue;
          if (peer === SOURCE) fetch.handleChunk(peer, index, part(large, index), now);
          else if (peer === BAD && bad === 'wrong') fetch.handleChunk(peer, index, large.list, now);
          else if (peer < members) {
            const bytes = fetches[peer]!.chunkOrList(index);
            if (bytes === undefined)
              fetch.handleUnavailable(peer, copyOf(fetches[peer]!), false, now);
            else fetch.handleChunk(peer, index, bytes, now);
          }
        }
      }
    }
  }
  for (const fetch of fetches) expectWhole(fetch);
  return now;
}

test('all members get the value despite lost messages and a bad member', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 1e6 }),
      fc.integer({ min: 1, max: 6 }),
      fc.constantFrom(0, 0.2),
      fc.constantFrom('wrong' as const, 'silent' as const),
      (seed, members, loss, bad) => {
        expect(swarm(seed, members, loss, bad)).toBeLessThan(60_000);
      },
    ),
    { numRuns: 12 },
  );
});
