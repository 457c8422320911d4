import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { OriginLog } from '../origins/origin-log.ts';
import { makePublishedEvent } from '../events/published-event.ts';
import { Backlog } from './backlog.ts';

const PLAIN = { form: 'whole', topic: 't', key: '', format: 'bytes', trace: undefined } as const;
const event = (seq: number) => makePublishedEvent({ ...PLAIN, seq, body: new Uint8Array(seq) });

test('a backlog has each added event once, the lowest first, and knows their size', async () => {
  const step = fc.oneof(fc.integer({ min: 1, max: 12 }), fc.constant('take' as const));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const origin = new OriginLog({ nodeId: '00000000000000aa', name: 'a' });
      const [backlog, model] = [new Backlog(), new Set<number>()];
      for (const seq of steps) {
        const first = Math.min(...model);
        if (seq !== 'take') {
          model.add(seq);
          backlog.add(origin, event(seq));
        } else if (model.delete(first)) backlog.advance(origin, event(first), first);
        const bytes = [...model].reduce((sum, each) => sum + event(each).bytes, 0);
        expect([backlog.events, backlog.bytes]).toEqual([model.size, bytes]);
        expect(backlog.firstOf(origin)).toBe(Math.min(...model));
      }
    }),
    { seed: 1 },
  );
});
