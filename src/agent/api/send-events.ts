/** Responds with server-sent events. Each has an id. */
import { HearsayError } from '../../core/index.ts';
import { EVENTS_TYPE } from '../client/media-types.ts';
import { eventFrame, idLine, type EventSource, type Notice } from '../events/event-source.ts';
import type { ApiContext, RouteParts } from './route.ts';
import { sendPieces, type Answer } from './send-body.ts';
import type { TakePiece } from '../transfers/body-writer.ts';

export const RESUME_HEADERS = { 'Last-Event-ID': 'ID of the last event that the client received' };

/**
 * Responds with a stream that a client can resume.
 *
 * @throws HearsayError TOO_MANY_REQUESTS, or the error with which the source refuses to open
 */
export async function sendLog(
  { events }: RouteParts,
  context: ApiContext,
  source: EventSource,
): Promise<Response> {
  const lastId = context.req.header('last-event-id') || undefined;
  // Some libraries ignore an id without an event. Other clients may expect no further type.
  const wantsReady = context.req.header('accept')?.includes(EVENTS_TYPE) === true;
  const reader = events.open(source, { lastId, wantsReady, response: context.env.outgoing });
  if (!admitStream(context, () => reader.close()))
    return sendPieces(context, () => undefined, HEADERS);
  // After an error, a browser wouldn't return again, so a returning client waits in its stream.
  if (lastId === undefined) await reader.start();
  return sendFrames(context, () => reader.take());
}

/**
 * Responds with the events of one request, or with ones that each replace all earlier ones.
 *
 * @param source stream behind `notices`; ended with the response
 */
export function sendEvents(
  context: ApiContext,
  source: { return(): unknown },
  notices: AsyncIterable<Notice>,
): Answer {
  if (!admitStream(context, () => void source.return()))
    return sendPieces(context, () => undefined, HEADERS);
  const [{ outgoing }, budget] = [context.env, context.get('budget')];
  const iterator = notices[Symbol.asyncIterator]();
  const results: IteratorResult<Notice>[] = [];
  let count = 0;
  return sendFrames(context, () => {
    budget.release(outgoing);
    const result = results.pop();
    if (result === undefined) return iterator.next().then((one) => results.push(one));
    if (result.done === true) return undefined;
    const frame = eventFrame(result.value, idLine(String(++count)));
    budget.force(outgoing, frame.length);
    return frame;
  });
}

/**
 * Returns false if nobody would read the stream.
 *
 * @param stop called when the response has ended, for whatever reason
 */
function admitStream({ env: { caller, outgoing }, req }: ApiContext, stop: () => void): boolean {
  const isRead = req.method !== 'HEAD' && !outgoing.destroyed;
  if (isRead && caller.streams?.allowStream(outgoing, caller.isRevoked) !== false) {
    outgoing.once('close', stop);
    return true;
  }
  stop();
  if (isRead) throw new HearsayError('TOO_MANY_REQUESTS', 'too many streams are open: close one');
  return false;
}

function sendFrames(context: ApiContext, take: TakePiece): Answer {
  const { outgoing } = context.env;
  // Comments have no empty line, because some clients would take that for an event.
  const start = [': start\n']; // Sends the headers at once.
  let isIdle = false;
  const heartbeats = setInterval(() => {
    if (outgoing.destroyed) clearInterval(heartbeats);
    else if (isIdle && outgoing.writableLength === 0) outgoing.write(':\n');
  }, HEARTBEAT_MS).unref();
  outgoing.once('close', () => clearInterval(heartbeats));
  const next: TakePiece = () => {
    const piece = start.pop() ?? take();
    isIdle = piece instanceof Promise;
    return piece;
  };
  return sendPieces(context, next, HEADERS);
}

const HEADERS = {
  'content-type': EVENTS_TYPE,
  // A proxy holds events back if it compresses or buffers them. nginx buffers by default.
  'cache-control': 'no-cache, no-transform',
  'x-accel-buffering': 'no',
};
/** Python's httpx gives up after 5 s of silence, and most proxies after a minute. */
const HEARTBEAT_MS = 4000;
