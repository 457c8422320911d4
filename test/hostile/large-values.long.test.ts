/** Members that send false chunks of large values, do not reply, or send too many requests. */
import { expect, test } from 'vitest';
import { bytesOf } from '../../src/features/state/entries/value.ts';
import { chunkCount, contentOf } from '../../src/features/state/entries/content.ts';
import { chunkBits, HASH_LIST } from '../../src/features/state/wire/value-messages.ts';
import type { Content, ContentReference } from '../../src/core/index.ts';
import type { StateEntry } from '../../src/features/state/entries/entry.ts';
import type { HearsayMessage } from '../../src/cluster/protocol/features.ts';
import { pureCrypto } from '../../src/sim/sha256.ts';
import { IsolatedNode } from '../support/isolated-node.ts';

const NOTHING = new Uint8Array(0);

function content(salt: number, length = 200_000): Content {
  const bytes = new Uint8Array(length).map((_, i) => (i * 7 + (i >> 9) + salt) & 0xff);
  return contentOf(bytes, pureCrypto);
}

/** A node with simulated members that announce large values. */
class ValueReader extends IsolatedNode {
  #version = 0;

  /** A simulated member announces a large value in its state. */
  announce(name: string, key: string, reference: ContentReference): void {
    const entry: StateEntry = {
      type: 'state',
      owner: this.book.nodeIdOf(this.route(name)),
      key,
      version: ++this.#version,
      value: { kind: 'bytes', ...reference },
      ageMs: 0,
    };
    this.receive(name, { type: 'data-gossip', entries: [entry] });
  }

  /** Lets simulated members answer requests with the result of `serve` for `ms`. */
  serve(
    ms: number,
    serve: (name: string, of: ContentReference, index: number) => HearsayMessage | undefined,
    names: readonly string[] = ['a', 'b'],
  ): void {
    let seen = this.sent.length;
    for (let i = 0; i < ms / 10; i++) {
      const wants = this.sent.slice(seen);
      seen = this.sent.length;
      for (const { message, to } of wants) {
        const name = names.find((one) => this.route(one) === to);
        if (message.type !== 'want' || name === undefined) continue;
        for (const index of message.indices) {
          const answer = serve(name, message.of, index);
          if (answer !== undefined) this.receive(name, answer);
        }
      }
      this.run(10);
    }
  }

  holds(name: string, key: string): number | undefined {
    const value = this.node.data.get(name, key);
    return value && bytesOf(value).length;
  }

  count(what: string): number {
    return this.node.load.turnedAway[what] ?? 0;
  }

  held(what: string): number | undefined {
    return this.node.load.parts[what];
  }
}

function chunk({ chunks, list, reference: of }: Content, index: number): HearsayMessage {
  const have = chunkBits(of, chunks);
  return { type: 'chunk', of, index, have, bytes: index === HASH_LIST ? list : chunks[index]! };
}

test('after a false chunk another member is asked for the value', () => {
  const [trueValue, falseValue] = [content(1), content(2)];
  for (const isList of [true, false]) {
    const reader = new ValueReader().startAmong('a', 'b');
    reader.announce('a', 'k', trueValue.reference);
    reader.serve(20_000, (name, of, index) => {
      const isFalse = name === 'a' && (index === HASH_LIST) === isList;
      return { ...chunk(isFalse ? falseValue : trueValue, index), of } as HearsayMessage;
    });
    expect(reader.count('invalid-chunks')).toBe(1);
    expect(reader.holds('a', 'k')).toBe(200_000);
    expect(reader.status('a')).toBe('alive'); // A false chunk does not cause a suspicion.
  }
});

test('if the only holder sends false chunks, requests stay rare', () => {
  const reader = new ValueReader().startAmong('a');
  reader.announce('a', 'k', content(1).reference);
  const serve = (_: string, of: ContentReference, index: number) =>
    ({ ...chunk(content(2), index), of }) as HearsayMessage;
  reader.serve(60_000, serve);
  expect(reader.holds('a', 'k')).toBeUndefined();
  expect(reader.eventsOf('state-changed')).toEqual([]);
  expect(reader.sentOf('want').length).toBeLessThan(12);
});

test('unrequested chunks are dropped', () => {
  const reader = new ValueReader().startAmong('a', 'b');
  const [value, other] = [content(1), content(3, 60_001)];
  reader.announce('a', 'k', value.reference);
  for (let i = 0; i < 1000; i++) reader.receive('b', chunk(other, i % 2));
  for (let i = 0; i < 1000; i++) reader.receive('b', chunk(value, 1));
  expect(reader.count('unrequested-chunks')).toBe(2000);
  expect(reader.held('bytes of large values')).toBe(0);
  reader.serve(5000, (_, of, index) => ({ ...chunk(value, index), of }) as HearsayMessage);
  expect(reader.holds('a', 'k')).toBe(200_000);
});

test('rejects references that are too large or have a false length', () => {
  const reader = new ValueReader({ valueBytesMax: 300_000 }).startAmong('a', 'b');
  const value = content(1);
  reader.announce('a', 'long', { ...value.reference, length: 300_001 });
  expect(reader.count('data-value-too-large')).toBe(1);
  reader.announce('a', 'lies', { ...value.reference, length: 260_000 });
  reader.announce('a', 'true', value.reference);
  reader.serve(30_000, (_, of, index) =>
    index < chunkCount(200_000) ? ({ ...chunk(value, index), of } as HearsayMessage) : undefined,
  );
  expect(reader.holds('a', 'lies')).toBeUndefined();
  expect(reader.count('invalid-chunks')).toBeGreaterThan(0);
  expect(reader.holds('a', 'true')).toBe(200_000);
});

test('if a holder does not reply, another one serves the value', () => {
  const reader = new ValueReader().startAmong('a', 'b');
  const value = content(1);
  reader.announce('a', 'k', value.reference);
  reader.serve(6000, (name, _, index) => (name === 'a' ? undefined : chunk(value, index)));
  expect(reader.holds('a', 'k')).toBe(200_000);
});

test('a hundred missing values do not block an existing one', () => {
  const reader = new ValueReader({ valuesBytesMax: 50_000_000 }).startAmong('a', 'b');
  for (let i = 0; i < 100; i++) {
    reader.announce('a', `k${i}`, { length: 10_000_000, hash: `${i}`.padStart(64, '0') });
  }
  const value = content(1);
  reader.announce('b', 'k', value.reference);
  reader.serve(15_000, (name, of, index) => {
    if (name === 'b' && of.hash === value.reference.hash) return chunk(value, index);
    return { type: 'lack', of, have: NOTHING, isBusy: false };
  });
  expect(reader.holds('b', 'k')).toBe(200_000);
  expect(reader.held('large values being fetched')).toBe(0);
  // The rate of requests stays limited.
  const before = reader.sentOf('want').length;
  reader.run(60_000);
  expect(reader.sentOf('want').length - before).toBeLessThan(60 * 12);
});

test('a member with too many requests gets four chunks at a time, and others are served', () => {
  const reader = new ValueReader().startAmong('a', 'b');
  const bytes = content(1).chunks;
  const whole = new Uint8Array(200_000);
  for (const [i, part] of bytes.entries()) whole.set(part, i * 60_000);
  reader.command((node, env) => node.data.set(env, 'k', { kind: 'bytes', bytes: whole }));
  const of = content(1).reference;
  const flood = (indices: readonly number[]) => {
    reader.receive('a', { type: 'want', of, have: NOTHING, indices });
  };
  for (let i = 0; i < 2000; i++) flood([i % 4, (i + 1) % 4, (i + 2) % 4, (i + 3) % 4]);
  reader.run(10);
  expect(reader.sentOf('chunk', 'a').length).toBe(4);
  reader.receive('b', { type: 'want', of, have: NOTHING, indices: [0] });
  for (let i = 0; i < 200; i++) {
    flood([0, 1, 2, 3]);
    reader.run(11);
  }
  expect(reader.sentOf('chunk', 'b').length).toBe(1);
  // A reply about an unknown value is smaller than the request.
  const unknown = { length: 1_000_000, hash: 'f'.repeat(64) };
  reader.receive('a', { type: 'want', of: unknown, have: NOTHING, indices: [0] });
  expect(reader.sentOf('lack', 'a').at(-1)?.message).toEqual({
    type: 'lack',
    of: unknown,
    have: NOTHING,
    isBusy: false,
  });
});

test('requests of non-members are dropped', () => {
  const reader = new ValueReader().startAmong('a');
  reader.command((node, env) => {
    node.data.set(env, 'k', { kind: 'bytes', bytes: new Uint8Array(1000) });
  });
  const { reference: of } = contentOf(new Uint8Array(1000), pureCrypto);
  reader.receive('nobody', { type: 'want', of, have: NOTHING, indices: [0] });
  expect(reader.sentOf('chunk')).toEqual([]);
  expect(reader.sentOf('lack')).toEqual([]);
  expect(reader.count('fetches-by-non-members')).toBe(1);
});
