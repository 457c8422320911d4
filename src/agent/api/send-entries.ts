/** Sends keys of the state or the map. They can be large, so they wait for room first. */
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import type { SharedMap } from '../../features/state/api/shared-map.ts';
import type { MemberState } from '../../features/state/api/state.ts';
import { lengthOf } from '../../features/state/entries/value.ts';
import { encodeNotice } from '../control/control-content.ts';
import { overflowOf, type EventSource, type Notice } from '../events/event-source.ts';
import { inTurn } from '../transfers/in-turn.ts';
import { SMALL_BYTES } from '../transfers/memory-budget.ts';
import type { ApiContext } from './route.ts';
import { BYTES_HEADERS, JSON_HEADERS, type Answer } from './send-body.ts';
import type { TakePiece } from '../transfers/body-writer.ts';
import { sendContent, sendJson, sendPieces, sendWhole } from './send-body.ts';
import { noticeJson, storedOf } from '../transfers/stored-values.ts';

export type Entries = MemberState | SharedMap;

/** @throws HearsayError NO_SUCH_KEY, MAP_UNAVAILABLE or TOO_MANY_REQUESTS */
export async function sendValue(
  context: ApiContext,
  entries: Entries,
  key: string,
): Promise<Response> {
  return withRoom(context, lengthOf(entries.undecoded.get(key)), () => {
    const stored = storedOf(entries.undecoded.get(key));
    if (stored !== undefined)
      return sendWhole(context, stored, stored.kind === 'json' ? JSON_HEADERS : BYTES_HEADERS);
    const value = entries.get(key);
    if (value !== undefined) return sendContent(context, value);
    throw new HearsayError('NO_SUCH_KEY', `${key}: this key does not exist`);
  });
}

/** @throws HearsayError MAP_UNAVAILABLE or TOO_MANY_REQUESTS */
export async function sendEntries(
  context: ApiContext,
  entries: Entries,
  prefix: string,
): Promise<Response> {
  const bytes = entries.undecoded.bytesUnder(prefix);
  return withRoom(context, bytes, () => {
    const changes = entries.undecoded.snapshot(prefix, 'whole');
    if (bytes > SMALL_BYTES) return sendPieces(context, listPieces(changes), JSON_HEADERS);
    return sendJson(context, changes.map((change) => encodeNotice(change, LISTED)).toArray());
  });
}

/** The existing keys come first. They also follow an `overflow`, which may hide deletions. */
export function watchOf(
  cluster: Cluster,
  entries: Entries,
  prefix: string,
): Omit<EventSource, 'key'> {
  return {
    open: () => entries.watch(prefix),
    snapshot: {
      bytes: () => entries.undecoded.bytesUnder(prefix),
      whole: async () => entries === cluster.map && cluster.synced,
      take: (missed) => afterLoss(missed, entries.undecoded.snapshot(prefix, 'so-far')),
    },
  };
}

function* afterLoss(missed: number | null, changes: Iterable<Notice>): Generator<Notice> {
  if (missed !== 0) yield overflowOf(missed);
  yield* changes;
}

async function withRoom(context: ApiContext, bytes: number, send: () => Answer): Promise<Response> {
  if (bytes <= SMALL_BYTES) return send();
  await context.get('budget').reserve(context.env.outgoing, bytes);
  return inTurn(send);
}

function listPieces(changes: Iterator<object, undefined>): TakePiece {
  let step: 'first' | 'next' | 'done' = 'first';
  return () => {
    if (step === 'done') return undefined;
    const [isFirst, { value }] = [step === 'first', changes.next()];
    step = value === undefined ? 'done' : 'next';
    if (value === undefined) return isFirst ? '[]' : ']';
    return noticeJson(isFirst ? '[' : ',', value, '', LISTED);
  };
}

const LISTED = ['key', 'value'];
