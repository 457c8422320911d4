import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../../../core/index.ts';
import { Replica, type ReplicaEntry } from './replica.ts';
import { threeWay } from './three-way.ts';
import { deltaBytes } from './version-delta.ts';
import { versionDigests, type DigestMessage } from './version-digests.ts';

const costs = { digestBytes: 11, ownerBytes: 11, factBytes: 2 };
const options = { ...costs, packetBytesMax: 1360, isDigestSplit: true };

/** The entries of each owner up to `versions[owner]`. */
function entriesUpTo(versions: readonly number[]): ReplicaEntry[] {
  return versions.flatMap((last, owner) =>
    Array.from({ length: last }, (_, i) => {
      const random = new Xoshiro128(i, `${owner}`);
      const digest = Uint8Array.from({ length: 16 }, () => random.below(256));
      return { owner, version: i + 1, bytes: 90, digest };
    }),
  );
}

const versions = fc.array(fc.tuple(fc.nat(40), fc.nat(40)), { minLength: 1, maxLength: 8 });

test('both nodes have the latest entries of all owners at the end', async () => {
  await fc.assert(
    fc.property(versions, fc.nat(), (both, seed) => {
      const here = new Replica(entriesUpTo(both.map(([left]) => left)));
      const there = new Replica(entriesUpTo(both.map(([, right]) => right)));
      const strategy = versionDigests(options);
      const random = new Xoshiro128(seed);
      const initiator = strategy.initiator(here, 'push-pull', random);
      const responder = strategy.responder(there, 'push-pull', random);
      for (let begin = initiator.start(); begin !== undefined; begin = initiator.nextRound?.()) {
        let message: DigestMessage | undefined = begin;
        for (let isAnswer = false; message !== undefined; isAnswer = !isAnswer) {
          const facts = 'entries' in message ? message.entries : [];
          const bytes = facts.reduce((sum, fact) => sum + fact.bytes, strategy.sizeOf(message));
          expect(bytes).toBeLessThanOrEqual(1360);
          message = (isAnswer ? initiator : responder).receive(message);
        }
      }
      for (const [owner, [left, right]] of both.entries()) {
        expect(here.version(owner)).toBe(Math.max(left, right));
        expect(there.version(owner)).toBe(Math.max(left, right));
      }
    }),
    { numRuns: 50 },
  );
});

test('SYN, ACK and ACK2 contain only missing entries', () => {
  const here = new Replica(entriesUpTo([5, 2, 0, 7]));
  const there = new Replica(entriesUpTo([3, 2, 4, 7]));
  const strategy = threeWay(costs);
  const random = new Xoshiro128(1);
  const initiator = strategy.initiator(here, 'push-pull', random);
  const responder = strategy.responder(there, 'push-pull', random);
  const syn = initiator.start()!;
  expect(syn).toEqual({
    type: 'syn',
    digest: new Map([
      [0, 5],
      [1, 2],
      [3, 7],
    ]),
  });
  const ack = responder.receive(syn)!;
  expect(ack).toEqual({
    type: 'ack',
    requests: new Map([[0, 3]]),
    entries: entriesUpTo([0, 0, 4]),
  });
  expect(strategy.sizeOf(ack)).toBe(3 + 11 + 11 + 4 * 2);
  const ack2 = initiator.receive(ack);
  expect(ack2).toEqual({ type: 'ack2', entries: entriesUpTo([5]).slice(3) });
  expect(responder.receive(ack2!)).toBeUndefined();
  expect(here.set.checksum).toEqual(there.set.checksum);
  // Equal nodes need only two messages.
  expect(initiator.receive(responder.receive(initiator.start()!)!)).toBeUndefined();
});

test('the overhead counts each owner once and each entry', () => {
  expect(deltaBytes(entriesUpTo([2, 0, 3]), costs)).toBe(2 * 11 + 5 * 2);
});

test('a digest that is larger than a packet is not sent if it cannot be split', () => {
  const replica = new Replica(entriesUpTo([1, 1, 1]));
  const small = { ...options, packetBytesMax: 30, isDigestSplit: false };
  const initiator = versionDigests(small).initiator(replica, 'pull', new Xoshiro128(1));
  expect(initiator.start()).toBeUndefined();
});
