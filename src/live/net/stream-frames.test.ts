import { deflateRawSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Keyring, NO_ENCRYPTION } from '../../core/transport/keyring.ts';
import { STREAM_BYTES_MAX, FrameKind, GREETING_BYTES_MAX, type Frame } from '../../core/index.ts';
import { drawSecret, parseSecret, type SecretKey } from './secret.ts';
import { StreamFrames } from './stream-frames.ts';

const SECRET = parseSecret(drawSecret());

function otherKey(): SecretKey {
  const key = parseSecret(drawSecret());
  return key.id === SECRET.id ? otherKey() : key;
}

class End {
  readonly frames: StreamFrames;
  readonly sent: Uint8Array[] = [];

  constructor(key: SecretKey | undefined, isDialler: boolean, compress = false) {
    const keyring = new Keyring([key ?? NO_ENCRYPTION]);
    this.frames = new StreamFrames(keyring, isDialler, (bytes) => this.sent.push(bytes), compress);
  }

  /** Returns the bytes sent since the last call. */
  take(): Uint8Array {
    return Buffer.concat(this.sent.splice(0));
  }

  read(bytes: Uint8Array): Frame[] {
    this.frames.push(bytes);
    const frames: Frame[] = [];
    for (let frame = this.frames.next(); frame; frame = this.frames.next()) frames.push(frame);
    return frames;
  }
}

function pair(dialling: SecretKey | undefined = SECRET, accepting = dialling): [End, End] {
  return [new End(dialling, true), new End(accepting, false)];
}

const text = (frame: Frame | undefined): string => Buffer.from(frame?.body ?? []).toString();

/** Exchanges the greetings. */
function agreed([dialler, acceptor] = pair()): [End, End] {
  acceptor.read(dialler.take());
  dialler.read(acceptor.take());
  return [dialler, acceptor];
}

test('frames written before the keys are known arrive in order', () => {
  const [dialler, acceptor] = pair();
  dialler.frames.write(FrameKind.Open, Buffer.from('who'));
  dialler.frames.write(FrameKind.Message, Buffer.from('what'));
  expect(dialler.frames.waitingBytes).toBe(3 + 4 + 2 * 21);
  const greeting = dialler.take();
  expect(Buffer.from(greeting).includes('wh')).toBe(false);
  expect(acceptor.read(greeting)).toEqual([]);
  expect(dialler.read(acceptor.take())).toEqual([]);
  expect(dialler.frames.waitingBytes).toBe(0);
  const frames = acceptor.read(dialler.take());
  expect(frames.map(text)).toEqual(['who', 'what']);
  acceptor.frames.write(FrameKind.Message, Buffer.from('answer'));
  expect(dialler.read(acceptor.take()).map(text)).toEqual(['answer']);
});

test('frames of all sizes arrive, however the stream is split', async () => {
  const bodies = fc.array(fc.uint8Array({ maxLength: 300 }), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(bodies, fc.array(fc.integer({ min: 1, max: 400 })), (all, cuts) => {
      const [dialler, acceptor] = agreed();
      acceptor.frames.bodyMax = STREAM_BYTES_MAX;
      for (const body of all) dialler.frames.write(FrameKind.Message, body);
      const bytes = dialler.take();
      const read: Frame[] = [];
      let at = 0;
      for (const cut of cuts) read.push(...acceptor.read(bytes.subarray(at, (at += cut))));
      read.push(...acceptor.read(bytes.subarray(at)));
      expect(read.map(({ body }) => Buffer.from(body))).toEqual(
        all.map((body) => Buffer.from(body)),
      );
    }),
  );
});

test('after a changed byte nothing more is read', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 255 }), (at, change) => {
      const [dialler, acceptor] = agreed();
      dialler.frames.write(FrameKind.Message, Buffer.from('a message'));
      const bytes = Buffer.from(dialler.take());
      bytes[at % bytes.length]! ^= change;
      expect(acceptor.read(bytes)).toEqual([]);
      const { flaw, held } = acceptor.frames;
      // A larger valid length only waits for more bytes.
      if (flaw === undefined) expect(held).toBe(bytes.length);
      else expect(['auth', 'kind', 'length']).toContain(flaw);
    }),
  );
});

test('repeated, missing, swapped and reflected frames are rejected', () => {
  const write = (end: End, what: string): Uint8Array => {
    end.frames.write(FrameKind.Message, Buffer.from(what));
    return end.take();
  };
  const flawAfter = (cheat: (a: Uint8Array, b: Uint8Array) => Uint8Array[]): unknown => {
    const [dialler, acceptor] = agreed();
    const parts = cheat(write(dialler, 'one'), write(dialler, 'two'));
    for (const part of parts) acceptor.read(part);
    return acceptor.frames.flaw;
  };
  expect(flawAfter((a, b) => [a, b])).toBeUndefined();
  expect(flawAfter((a) => [a, a])).toBe('auth');
  expect(flawAfter((_a, b) => [b])).toBe('auth');
  expect(flawAfter((a, b) => [b, a])).toBe('auth');
  const [dialler] = agreed();
  dialler.read(write(dialler, 'back'));
  expect(dialler.frames.flaw).toBe('auth');
});

test('a recorded stream is rejected by the next connection', () => {
  const [dialler, acceptor] = pair();
  const recorded = [dialler.take()];
  acceptor.read(recorded[0]!);
  dialler.read(acceptor.take());
  dialler.frames.write(FrameKind.Open, Buffer.from('who'));
  recorded.push(dialler.take());
  const [, next] = pair();
  for (const bytes of recorded) expect(next.read(bytes)).toEqual([]);
  expect(next.frames.flaw).toBe('auth');
});

test('both sides can distinguish another key from no key', () => {
  const flaws = (dialling: SecretKey | undefined, accepting: SecretKey | undefined): unknown[] => {
    const [dialler, acceptor] = [new End(dialling, true), new End(accepting, false)];
    acceptor.read(dialler.take());
    dialler.read(acceptor.take());
    return [dialler.frames.flaw, acceptor.frames.flaw];
  };
  expect(flaws(SECRET, SECRET)).toEqual([undefined, undefined]);
  expect(flaws(otherKey(), SECRET)).toEqual(['wrong-key', 'key']);
});

test('before the keys are known, only short frames are accepted', () => {
  const acceptor = new End(SECRET, false);
  const long = Buffer.alloc(5);
  long.writeUInt32BE(GREETING_BYTES_MAX + 1);
  long[4] = FrameKind.Open;
  acceptor.read(long);
  expect(acceptor.frames.flaw).toBe('length');
});

test('received chunks are freed, however frames are cut, and bodies stay whole', () => {
  const [dialler, acceptor] = agreed();
  acceptor.frames.bodyMax = STREAM_BYTES_MAX;
  const bodies = [1, 2, 3, 4, 5].map((fill) => Buffer.alloc(25_000, fill));
  for (const body of bodies) dialler.frames.write(FrameKind.Message, body);
  const stream = dialler.take();
  const ends = [20_000, 25_021 * 2, 100_000, stream.length];
  const chunks = ends.map((end, i) => new Uint8Array(stream.subarray(ends[i - 1] ?? 0, end)));
  const frames = chunks.flatMap((chunk) => acceptor.read(chunk));
  expect(frames.map(({ body }, i) => bodies[i]!.equals(body))).toEqual(bodies.map(() => true));
  expect(chunks.map(({ length }) => length === 0)).toEqual([true, true, true, true]);
});

test.each([
  [true, true],
  [true, false],
  [false, true],
])('compression needs the offers of both: %s, %s', (own, other) => {
  const [dialler, acceptor] = agreed([new End(SECRET, true, own), new End(SECRET, false, other)]);
  acceptor.frames.bodyMax = STREAM_BYTES_MAX;
  const body = 'x'.repeat(STREAM_BYTES_MAX);
  dialler.frames.write(FrameKind.Message, Buffer.from(body));
  const sent = dialler.take();
  expect(sent.length < 1000).toBe(own && other);
  expect(acceptor.read(sent).map((frame) => [frame.kind, text(frame)])).toEqual([
    [FrameKind.Message, body],
  ]);
  expect([dialler.frames.hasReceipts, acceptor.frames.hasReceipts]).toEqual([true, true]);
});

test.each([
  ['too large', true, deflateRawSync(Buffer.alloc(STREAM_BYTES_MAX + 1)), 'inflate'],
  ['damaged', true, Buffer.alloc(9, 255), 'inflate'],
  ['not agreed', false, deflateRawSync('x'), 'kind'],
])('compressed data that is %s ends the stream', (_, offers, body, flaw) => {
  const [dialler, acceptor] = agreed([new End(SECRET, true, true), new End(SECRET, false, offers)]);
  acceptor.frames.bodyMax = STREAM_BYTES_MAX;
  dialler.frames.write(FrameKind.Deflated, body);
  expect([acceptor.read(dialler.take()), acceptor.frames.flaw]).toEqual([[], flaw]);
});

test('the frames that have waited for the keys leave in one write', () => {
  const [keyring, acceptor] = [new Keyring([SECRET]), new End(SECRET, false)];
  const sent: Uint8Array[] = [];
  let writes = 0;
  const dialler = new StreamFrames(
    keyring,
    true,
    (bytes, isPart) => {
      if (isPart !== true) writes++;
      sent.push(bytes);
    },
    false,
  );
  for (const bytes of [10, 100, 10]) dialler.write(FrameKind.Message, new Uint8Array(bytes));
  acceptor.read(Buffer.concat(sent.splice(0)));
  dialler.push(acceptor.take());
  dialler.next();
  expect(writes).toBe(2); // The first was the greeting.
  expect(acceptor.read(Buffer.concat(sent.splice(0)))).toHaveLength(3);
});
