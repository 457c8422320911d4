/** Sends keys of the state or the map. They can be large, so they wait for room before encoding. */
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import type { SharedMap } from '../../features/state/api/shared-map.ts';
import type { MemberState } from '../../features/state/api/state.ts';
import type { ListedEntry } from '../client/messages.ts';
import { encodeContent } from '../control/control-content.ts';
import { overflowOf, type EventSource, type Notice } from '../events/event-source.ts';
import { inTurn } from './in-turn.ts';
import { SMALL_BYTES } from './memory-budget.ts';
import type { ApiContext } from './route.ts';
import { joined, JSON_HEADERS, sendContent, sendJson, sendPieces } from './send-body.ts';

export type Entries = MemberState | SharedMap;

/** @throws HearsayError NO_SUCH_KEY, MAP_UNAVAILABLE or TOO_MANY_REQUESTS */
export async function sendValue(
  context: ApiContext,
  entries: Entries,
  key: string,
): Promise<Response> {
  return withRoom(context, entries.undecoded.bytesOf(key), () => {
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
    const listed = entries.undecoded
      .snapshot(prefix, 'whole')
      .map(({ key, value }): ListedEntry => ({ key, ...encodeContent(value) }));
    if (bytes <= SMALL_BYTES) return sendJson(context, listed.toArray());
    return sendPieces(joined(listTexts(listed)), JSON_HEADERS);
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

async function withRoom(
  context: ApiContext,
  bytes: number,
  send: () => Response,
): Promise<Response> {
  if (bytes <= SMALL_BYTES) return send();
  await context.get('budget').reserve(context.env.outgoing, bytes);
  return inTurn(send);
}

function* listTexts(items: Iterable<object>): Generator<string> {
  let separator = '[';
  for (const item of items) {
    yield separator + JSON.stringify(item);
    separator = ',';
  }
  yield separator === '[' ? '[]' : ']';
}
