import { expect, test } from 'vitest';
import type { NodeId } from '../../core/index.ts';
import { encodeError } from '../kit/handlers.ts';
import { NO_VALUE } from '../kit/payload.ts';
import type { DirectPayload } from './messages.ts';
import { OldFormat } from './old-format.ts';

const PEER = '00000000000000aa' as NodeId;
const payloadOf = (fields: Partial<DirectPayload>): DirectPayload => ({
  id: 7,
  kind: 'request',
  name: '',
  bytes: NO_VALUE,
  deadlineMs: 100,
  ...fields,
});
const noteOf = (name: string) => payloadOf({ id: 0, kind: 'busy', name, bytes: Uint8Array.of(7) });
const DROPPED = encodeError({
  code: 'RESULT_DROPPED',
  message:
    'its result was dropped, because too many were waiting or the caller seemed to have crashed',
});

test.each([
  ['cancelled', noteOf('cancelled')],
  ['timeout', noteOf('timeout')],
  ['leaving', payloadOf({ kind: 'busy', bytes: Uint8Array.of(1) })],
  ['forbidden', payloadOf({ kind: 'no-handler', bytes: Uint8Array.of(1) })],
  ['dropped', payloadOf({ kind: 'failed', bytes: DROPPED })],
] as const)('%s is read in both forms that 0.9 sends', (kind, old) => {
  for (const sent of [old, payloadOf({ kind })])
    expect(new OldFormat().read(PEER, sent)).toEqual(payloadOf({ kind }));
});

test('a note marks only the next request as needed by a drain', () => {
  const reader = new OldFormat();
  const sent = [noteOf('drain'), payloadOf({}), payloadOf({})];
  const read = sent.flatMap((each) => reader.read(PEER, each) ?? []);
  expect(read.map(({ context }) => context?.isForDrain)).toEqual([true, undefined]);
});
