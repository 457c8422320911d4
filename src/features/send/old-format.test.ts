import { expect, test } from 'vitest';
import type { NodeId } from '../../core/index.ts';
import { decodeError } from '../kit/handlers.ts';
import { NO_VALUE } from '../kit/payload.ts';
import { PLAIN_CALL, REPLY_NAME, type DirectPayload } from './messages.ts';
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
const written = (fields: Partial<DirectPayload>) => new OldFormat().write(PEER, payloadOf(fields))!;

test.each([
  ['cancelled', { id: 0, kind: 'busy', name: 'cancelled', bytes: Uint8Array.of(7) }],
  ['timeout', { id: 0, kind: 'busy', name: 'timeout', bytes: Uint8Array.of(7) }],
  ['leaving', { id: 7, kind: 'busy', bytes: Uint8Array.of(1) }],
  ['forbidden', { id: 7, kind: 'no-handler', bytes: Uint8Array.of(1) }],
  ['dropped', { id: 7, kind: 'failed' }],
] as const)('%s has the form that 0.8 reads, and comes back', (kind, form) => {
  const [old] = written({ kind });
  expect(old).toMatchObject(form);
  expect(new OldFormat().read(PEER, old!)).toEqual(payloadOf({ kind }));
});

test('0.8 recognizes a dropped result by its text', () => {
  expect(decodeError(written({ kind: 'dropped' })[0]!.bytes)).toEqual({
    code: 'RESULT_DROPPED',
    text:
      'its result was dropped, because too many were waiting ' +
      'or the caller seemed to have crashed',
  });
});

test('a note marks only the next request as needed by a drain', () => {
  const reader = new OldFormat();
  const sent = [true, false].flatMap((isForDrain) =>
    written({ context: { ...PLAIN_CALL, isForDrain } }),
  );
  expect(sent.map(({ context }) => context)).toEqual([undefined, undefined, undefined]);
  const read = sent.flatMap((each) => reader.read(PEER, each) ?? []);
  expect(read.map(({ context }) => context?.isForDrain)).toEqual([true, undefined]);
});

test.each([
  [{ kind: 'answered', name: REPLY_NAME }, true],
  [{ context: PLAIN_CALL }, true],
  [{ kind: 'answered' }, false],
  [{ name: REPLY_NAME }, false],
] as const)('after %j, a member gets the new format: %s', (fields, isUpgraded) => {
  const format = new OldFormat();
  format.read(PEER, payloadOf(fields));
  expect(format.write(PEER, payloadOf({ kind: 'cancelled' })) === undefined).toBe(isUpgraded);
});
