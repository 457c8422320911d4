import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { AnswerStream } from './answer-stream.ts';
import { encodeFrame } from './frames.ts';
import { decodeAck, type NodeGossip } from './gossip-states.ts';
import { Verb, type InternodeMessage } from './messages.ts';

/** Handshake and answer of Cassandra 5.0.9, a cluster of one node, for each framing. */
const RECORDED = {
  crc: [
    'ylUt+gwMDBEGfwAAARyG9Vw45g==',
    `jAECxBC5I5mi2QjEk+APAACBcgAAAAAAAAABBn8AAAEchmspYNsAAAA4AAAADQAAAAAAGk5PUk1BTCwtNzQ1NTEz
     MTA0OTg3OTc5NjE0AAAAJQAAAAEABzQ3MDM3LjAAAAAPAAAAAgAkZDAzNzgzZDctYjQ2OC0zYzFhLTgyZjEtOGUz
     MGIyZWRkZThiAAAAHgAAAAMAC2RhdGFjZW50ZXIxAAAACAAAAAQABXJhY2sxAAAACgAAAAUABTUuMC45AAAABQAA
     AAgACTEyNy4wLjAuMQAAAAQAAAALAAIxMgAAAAEAAAAMACQ5YzRhNzAyMi01NTI3LTRhMDQtYWUzZC0yZjQwMmFm
     NzJjMmIAAAACAAAADQAewIDAgMCACMO1wqdnw4fDqcOLwIDCosCAwIDAgMCAAAAAIwAAABAADjEyNy4wLjAuMTo5
     MDQyAAAAAwAAABEAGk5PUk1BTCwtNzQ1NTEzMTA0OTg3OTc5NjE0AAAAJAAAABIABmJpZy1uYgAAAAYCmaLZDuUm
     W7JbAAAAyThIzA==`,
  ],
  lz4: [
    'ylUt+gwMDAUGfwAAARyFlKRWjQ==',
    `UwECAwSWfwnyAIC3maXWvMST4A8AAIFzAAEA8QUBBn8AAAEchWspYNMAAADSAAAADRoA8H8bTk9STUFMLC02OTg0
     MTQ3NTkzMDk1MDkyMDk5AAAAJwAAAAEACDExNzExNS4wAAAAqQAAAAIAJGQwMzc4M2Q3LWI0NjgtM2MxYS04MmYx
     LThlMzBiMmVkZGU4YgAAACAAAAADAAtkYXRhY2VudGVyMQAAAAgAAAAEAAVyYWNrMQAAAAoAAAAFAAU1LjAucwAR
     BSIAkAkxMjcuMC4wLjEAkQQAAAALAAIxMo4A8BkAAAwAJGQ1MTg1NzE2LTFmYzAtNGY5MS05MDdlLTYxMGY2YWJl
     YzNhTQARAukAMBzAgAIA4AjCnxNSw4TChsKqw6h9EgAAAgClAAAAJQAAABAADnMAQDo5MDRsAF8DAAAAESMBDfAC
     JgAAABIABmJpZy1uYgAAAAanwtPM`,
  ],
} as const;

function recorded(framing: keyof typeof RECORDED): Buffer[] {
  return RECORDED[framing].map((text) => Buffer.from(text, 'base64'));
}

/** Returns undefined after invalid data. */
function messagesOf(chunks: readonly Uint8Array[]): InternodeMessage[] | undefined {
  const stream = new AnswerStream(() => {});
  const messages: InternodeMessage[] = [];
  for (const chunk of chunks) {
    const completed = stream.push(chunk);
    if (completed === undefined) return undefined;
    messages.push(...completed);
  }
  return messages;
}

function statesOf(chunks: readonly Uint8Array[]): readonly NodeGossip[] | undefined {
  const message = messagesOf(chunks)?.find(({ verb }) => verb === Verb.GossipAck);
  return message && decodeAck(message.payload);
}

const FACTS = { dc: 'datacenter1', rack: 'rack1', version: '5.0.9' };

test('recorded answers are read, in pieces of any size', () => {
  expect(statesOf(recorded('crc'))).toMatchObject([{ address: '127.0.0.1:7302', facts: FACTS }]);
  const [open, answer] = recorded('lz4');
  const pieces = [open!, ...Array.from(answer!, (byte) => Uint8Array.of(byte))];
  expect(statesOf(pieces)).toMatchObject([
    {
      address: '127.0.0.1:7301',
      generation: 1_797_873_875,
      heartbeat: 210,
      facts: {
        ...FACTS,
        hostId: 'd5185716-1fc0-4f91-907e-610f6abec3a9',
        statusWithPort: 'NORMAL,-6984147593095092099',
      },
    },
  ]);
});

/** The recorded frame ends with the reply to an echo. */
const ECHO_BYTES = 13;

test('a large message comes in several frames', () => {
  const [open, answer] = recorded('crc');
  const message = answer!.subarray(6, -4);
  const frames = [0, 100, 200].map((start) =>
    encodeFrame({ isSelfContained: false, payload: message.subarray(start, start + 100) }),
  );
  const last = encodeFrame({ isSelfContained: false, payload: message.subarray(300, -ECHO_BYTES) });
  const next = encodeFrame({ isSelfContained: true, payload: message.subarray(-ECHO_BYTES) });
  expect(statesOf([open!, ...frames, last, next])).toHaveLength(1);
  expect(statesOf([open!, ...frames, next])).toBeUndefined();
});

test('a message of gigabytes is refused at its first frame', () => {
  const [open] = recorded('crc');
  const payload = Buffer.from('01000000000f0f0000f0ffffffff', 'hex');
  expect(messagesOf([open!, encodeFrame({ isSelfContained: false, payload })])).toBeUndefined();
});

const change = fc.record({ at: fc.nat(), byte: fc.integer({ min: 1, max: 255 }) });

test('changed frames are refused', async () => {
  for (const framing of ['crc', 'lz4'] as const) {
    const [open, answer] = recorded(framing);
    await fc.assert(
      fc.property(change, ({ at, byte }) => {
        const changed = Buffer.from(answer!);
        changed[at % changed.length]! ^= byte;
        expect(statesOf([open!, changed])).toBeUndefined();
      }),
    );
  }
});

test('invalid messages in valid frames do not throw', async () => {
  const [open, answer] = recorded('crc');
  const message = answer!.subarray(6, -4);
  await fc.assert(
    fc.property(
      fc.array(change, { minLength: 1 }),
      fc.nat(),
      fc.boolean(),
      (changes, end, isSelfContained) => {
        const payload = Buffer.from(message);
        for (const { at, byte } of changes) payload[at % payload.length]! ^= byte;
        const frame = encodeFrame({ isSelfContained, payload: payload.subarray(0, end % 1000) });
        for (const { payload: states } of messagesOf([open!, frame]) ?? []) decodeAck(states);
      },
    ),
    { numRuns: 1000 },
  );
});

test('anything but a handshake is refused', async () => {
  expect(messagesOf([Buffer.from('GET / HTTP/1.1')])).toBeUndefined();
  const [open] = recorded('crc');
  await fc.assert(
    fc.property(change, ({ at, byte }) => {
      const changed = Buffer.from(open!);
      changed[at % changed.length]! ^= byte;
      expect(messagesOf([changed, recorded('crc')[1]!])).toBeUndefined();
    }),
  );
});
