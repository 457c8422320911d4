import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../../../core/index.ts';
import { rateless, type RatelessMessage } from './rateless.ts';
import { Replica, type ReplicaEntry } from './replica.ts';

function makeEntries(count: number, owner: number, bytes = 100): ReplicaEntry[] {
  const random = new Xoshiro128(owner, 'facts');
  return Array.from({ length: count }, (_, i) => ({
    owner,
    version: i + 1,
    bytes,
    digest: Uint8Array.from({ length: 16 }, () => random.below(256)),
  }));
}

function sides(here: ReplicaEntry[], there: ReplicaEntry[]) {
  const strategy = rateless();
  const random = new Xoshiro128(1);
  const replicas = [new Replica(here), new Replica(there)] as const;
  return {
    replicas,
    initiator: strategy.initiator(replicas[0], 'push-pull', random),
    responder: strategy.responder(replicas[1], 'push-pull', random),
  };
}

/** Runs a sync and returns the types of its messages. */
function messageTypes({ initiator, responder }: ReturnType<typeof sides>): string[] {
  const kinds: string[] = [];
  let message: RatelessMessage | undefined = initiator.start();
  for (let isAnswer = false; message !== undefined; isAnswer = !isAnswer) {
    kinds.push(message.type);
    message = (isAnswer ? initiator : responder).receive(message);
  }
  return kinds;
}

test('sends all entries if symbols would cost more', () => {
  // With entries of 1 byte, 64 symbols already cost more than all entries.
  const session = sides(makeEntries(100, 1, 1), makeEntries(100, 2, 1));
  const kinds = messageTypes(session);
  expect(kinds.slice(-2)).toEqual(['state', 'facts']);
  for (const replica of session.replicas) expect(replica.size).toBe(200);
});

test('sends all entries if the symbols cannot be decoded', () => {
  const { initiator, replicas } = sides(makeEntries(10, 1), []);
  initiator.start();
  const random = new Xoshiro128(4);
  const randomSymbols = (from: number): RatelessMessage => ({
    type: 'symbols',
    salt: from === 0 ? [1, 2, 3, 4] : undefined,
    held: 10,
    // The first symbol has 10 entries: a number that 64 symbols might decode.
    symbols: {
      from,
      words: Int32Array.from({ length: 16 * 7 }, (_, i) => (i === 6 ? 10 : random.u32())),
    },
  });
  let answers = 0;
  let answer = initiator.receive(randomSymbols(0));
  while (answer?.type === 'more') answer = initiator.receive(randomSymbols(16 * ++answers));
  // The limit is 64 symbols, and those that cost as much as 1,000 bytes of entries.
  expect([answer?.type, answers]).toEqual(['state', 6]);
  expect(replicas[0].size).toBe(10);
});

test('invalid symbols end the sync', () => {
  const { initiator, replicas } = sides([], []);
  initiator.start();
  const words = new Int32Array(16 * 7).fill(9, 7); // Symbol 0 is empty, the others are not.
  const symbols = { from: 0, words };
  expect(
    initiator.receive({ type: 'symbols', salt: [1, 2, 3, 4], held: 0, symbols }),
  ).toBeUndefined();
  expect(replicas[0].size).toBe(0);
});

test('does not reply to unexpected messages', () => {
  const { initiator, responder } = sides(makeEntries(3, 1), makeEntries(3, 2));
  const symbols = { from: 0, words: new Int32Array(7) };
  expect(initiator.receive({ type: 'symbols', salt: undefined, held: 1, symbols })).toBeUndefined();
  expect(responder.receive({ type: 'more', to: 100 })).toBeUndefined();
  expect(responder.receive({ type: 'settle', ids: [1, 2], entries: [] })).toBeUndefined();
  expect(responder.receive({ type: 'same' })).toBeUndefined();
});

test('limits the number of symbols in a message', () => {
  const { initiator, responder } = sides(makeEntries(5, 1), makeEntries(5, 2));
  responder.receive(initiator.start()!);
  const answer = responder.receive({ type: 'more', to: 1e9 });
  expect(answer?.type).toBe('symbols');
  if (answer?.type === 'symbols') expect(answer.symbols.words.length / 7).toBeLessThan(2520);
});

test('sends small entries first', () => {
  const [small, large] = [makeEntries(2, 1, 10), makeEntries(2, 2, 5000)];
  const { initiator, responder } = sides([], [...large, ...small]);
  const settle = initiator.receive(responder.receive(initiator.start()!)!)!;
  const sent = responder.receive(settle)!;
  expect(sent.type === 'facts' && sent.entries.map(({ bytes }) => bytes)).toEqual([
    10, 10, 5000, 5000,
  ]);
});
