import { expect, test } from 'vitest';
import { BodyStore } from './body-store.ts';
import { OriginLog } from '../origins/origin-log.ts';
import { makePublishedEvent } from './published-event.ts';

function filledLog(sizeOf: (seq: number) => number) {
  const [{ log }, store] = [new OriginLog({ name: 'a', nodeId: '1'.repeat(16) }), new BodyStore()];
  const buffers = new Set<unknown>();
  const publish = (count: number): void => {
    for (let i = 0; i < count; i++) {
      const seq = log.next;
      const body = new Uint8Array(sizeOf(seq)).fill(seq);
      const plain = { form: 'whole', topic: 't', key: '', format: 'bytes' } as const;
      log.add(makePublishedEvent({ ...plain, seq, body, trace: undefined }));
      log.deliver();
      log.keepBelow(Infinity, store);
      log.trim();
      buffers.add(log.get(seq)!.body.buffer);
    }
  };
  return { log, buffers, publish };
}

test('a full log takes no new memory', () => {
  const { log, buffers, publish } = filledLog(() => 60_000);
  publish(1000);
  expect(log.first).toBeGreaterThan(800);
  expect(buffers.size).toBe(log.size + 1);
});

test('events that were read from a log stay whole when their memory is used again', () => {
  const sizeOf = (seq: number): number => 4000 + ((seq * 7919) % 60_000);
  const { log, publish } = filledLog(sizeOf);
  publish(400);
  const early = [...log.peek(1, Infinity)].map((item) => log.lasting(item));
  publish(400);
  expect(log.first).toBeGreaterThan(400);
  const wrong = [...early, ...log.peek(1, Infinity)].filter(
    ({ body, seq }) => !Buffer.alloc(sizeOf(seq), seq).equals(body),
  );
  expect([early.length > 100, wrong.length]).toEqual([true, 0]);
});
