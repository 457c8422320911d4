import { expect, test } from 'vitest';
import { makePublishedEvent } from '../events/published-event.ts';
import { OriginLog } from './origin-log.ts';

test('the total size counts no events that arrived before a later start', () => {
  const total = { bytes: 0 };
  const origin = new OriginLog({ nodeId: '00000000000000aa', name: 'a' }, total);
  const content = { topic: 't', key: '', format: 'bytes', body: new Uint8Array(1) } as const;
  origin.log.add(makePublishedEvent({ seq: 5, form: 'whole', ...content, trace: undefined }));
  expect(total.bytes).toBeGreaterThan(0);
  origin.startAfter({ nodeId: origin.nodeId, first: 10, last: 20 });
  origin.endReplay();
  expect(total.bytes).toBe(0);
});

test('a removed log announces no events, least of all one that was never published', () => {
  const origin = new OriginLog({ nodeId: '00000000000000aa', name: 'a' }, { bytes: 0 });
  origin.skipTo(6);
  expect(origin.range.last).toBe(5);
  origin.dropAll();
  expect(origin.range.last).toBe(0);
});
