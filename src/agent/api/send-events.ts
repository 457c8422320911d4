/** Responds with server-sent events. Each has an id. */
import { HearsayError } from '../../core/index.ts';
import { EVENTS_TYPE } from '../client/media-types.ts';
import { eventFrame, idLine, type EventSource, type Notice } from '../events/event-source.ts';
import type { ApiContext, RouteParts } from './route.ts';
import { sendPieces, type Piece } from './send-body.ts';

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
  const reader = events.open(source, lastId, context.env.outgoing);
  const response = sendFrames(context, reader.pieces(), () => reader.close());
  // After an error, a browser wouldn't return again, so a returning client waits in its stream.
  if (lastId === undefined) await reader.start();
  return response;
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
): Response {
  return sendFrames(context, framesOf(context, notices), () => void source.return());
}

/** @param stop called when the response has ended, for whatever reason */
function sendFrames(context: ApiContext, frames: AsyncIterable<Piece>, stop: () => void): Response {
  const { outgoing, caller } = context.env;
  // Nobody reads the body of these responses, so nothing would cancel it.
  if (context.req.method === 'HEAD' || outgoing.destroyed) {
    stop();
    return new Response(null, { headers: { ...HEADERS } });
  }
  if (caller.streams?.allowStream(outgoing, caller.isRevoked) === false) {
    stop();
    throw new HearsayError('TOO_MANY_REQUESTS', 'too many streams are open: close one');
  }
  let isIdle = false;
  const heartbeats = setInterval(() => {
    // With an empty line, some clients would repeat the last id as an event.
    if (isIdle && outgoing.writableLength === 0) outgoing.write(':\n');
  }, HEARTBEAT_MS);
  outgoing.once('close', () => {
    clearInterval(heartbeats);
    stop();
  });
  async function* pieces(): AsyncGenerator<Piece> {
    yield ': start\n'; // Sends the headers at once.
    const iterator = frames[Symbol.asyncIterator]();
    for (;;) {
      isIdle = true;
      const next = await iterator.next().finally(() => (isIdle = false));
      if (next.done === true) return;
      yield next.value;
    }
  }
  return sendPieces(pieces(), HEADERS);
}

async function* framesOf(context: ApiContext, notices: AsyncIterable<Notice>) {
  const [{ outgoing }, budget] = [context.env, context.get('budget')];
  let count = 0;
  for await (const notice of notices) {
    const frame = eventFrame(notice) + idLine(String(++count));
    budget.force(outgoing, frame.length);
    yield frame;
    budget.release(outgoing);
  }
}

const HEADERS = {
  'content-type': EVENTS_TYPE,
  // A proxy holds events back if it compresses or buffers them. nginx buffers by default.
  'cache-control': 'no-cache, no-transform',
  'x-accel-buffering': 'no',
};
/** Proxies close connections without traffic, most after a minute. */
const HEARTBEAT_MS = 15_000;
