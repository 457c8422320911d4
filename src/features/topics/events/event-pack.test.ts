import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader, ByteWriter } from '../../../core/index.ts';
import { readRun, runsBytes, writeRuns } from '../wire/event-codec.ts';
import { isPackBody, packEvents, unpack, valuesOf } from './event-pack.ts';
import { OriginLog } from '../origins/origin-log.ts';
import { makePublishedEvent } from './published-event.ts';
import { withEventProofs } from '../wire/signed-events.ts';
import { bindNodeId } from '../../../membership/identity/statements.ts';

const origin = { name: 'a', nodeId: bindNodeId('a', '0123456789abcdef') };
const event = (seq: number, { topic = 't', key = '', size = 3 } = {}) => {
  const body = new Uint8Array(size).fill(seq);
  const format = 'bytes';
  return makePublishedEvent({ seq, form: 'whole', topic, key, format, body, trace: undefined });
};
const plain = (count: number) => Array.from({ length: count }, (_, i) => event(i + 1));

test('events are the same after packing, encoding and unpacking', async () => {
  const options = fc.record({
    topic: fc.constantFrom('t', 't', 't', 'u'),
    key: fc.constantFrom('', '', '', 'k'),
    size: fc.constantFrom(0, 1, 200, 200, 25_000),
  });
  await fc.assert(
    fc.property(fc.array(options, { minLength: 1, maxLength: 12 }), (list) => {
      const events = list.map((each, i) => event(i + 1, each));
      const runs = [{ origin, events: packEvents(events) }];
      const to = new ByteWriter();
      writeRuns(runs, to);
      expect(to.length - 1).toBeLessThanOrEqual(runsBytes(runs));
      const read = readRun(new ByteReader(to.view(), 1)).events.flatMap((item) => unpack(item));
      const text = (all: typeof events) =>
        all.map((each) => ({ ...each, body: Buffer.from(each.body).toString('hex') }));
      expect(text(read)).toEqual(text(events));
    }),
    { numRuns: 50 },
  );
});

function jsonPack(texts: string[]) {
  const events = texts.map((text, i) =>
    makePublishedEvent({ ...event(i + 1), format: 'json', body: Buffer.from(text) }),
  );
  return packEvents(events)[0]!;
}

test('a pack has the values of its events', async () => {
  const long = JSON.stringify('ü😀'.repeat(100));
  const list = fc.array(fc.oneof(fc.json({ maxDepth: 2 }), fc.constant(long)), { minLength: 2 });
  await fc.assert(
    fc.property(list, (texts) => {
      expect(valuesOf(jsonPack(texts))).toEqual(texts.map((text) => JSON.parse(text)));
    }),
  );
  expect(valuesOf(packEvents(plain(2))[0]!)).toEqual(plain(2).map(({ body }) => body));
});

test.each(['', '{', '2,3', '"'])(
  'invalid JSON %j in a pack stays text, and harms no other event',
  (text) => {
    expect(valuesOf(jsonPack(['1', text, '"4"']))).toEqual([1, text, '4']);
  },
);

test('a pack with a wrong count is malformed', () => {
  const { body } = packEvents(plain(3))[0]!;
  expect([2, 3, 4].map((count) => isPackBody(body, count))).toEqual([false, true, false]);
});

test('a log takes from a pack only the events that it lacks', () => {
  const { log } = new OriginLog(origin);
  const events = plain(9);
  for (const known of [events[0]!, events[4]!]) log.add(known);
  const delivered = [log.deliver()!];
  const [pack] = packEvents(events);
  expect([log.add(pack!), log.add(pack!)]).toEqual(['new', 'known']);
  for (let item = log.deliver(); item; item = log.deliver()) delivered.push(...unpack(item));
  expect(delivered).toEqual(events);
});

test('with identities a pack is dropped, because its events have no signatures', () => {
  const runs = [{ origin, events: packEvents(plain(3)) }];
  const proven = withEventProofs({ type: 'topic-page', ranges: [], runs }, () => 'drop');
  expect(proven).toMatchObject({ runs: [] });
});
