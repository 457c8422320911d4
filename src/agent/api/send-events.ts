import type { ReadableStreamDefaultController, UnderlyingDefaultSource } from 'node:stream/web';
import { HearsayError } from '../../core/index.ts';
import { EVENTS_TYPE } from '../client/media-types.ts';
import type { ApiContext } from './route.ts';
import { eventFrame } from '../events/event-log.ts';

/**
 * Responds with server-sent events.
 *
 * @param source stream behind `notices`; ended with the response
 */
export function sendEvents(
  context: ApiContext,
  source: { return(): unknown },
  notices: AsyncIterable<{ readonly type: string }>,
): Response {
  return sendFrames(context, framesOf(notices), () => void source.return());
}

/**
 * Responds with encoded events.
 *
 * @param stop called when the response has ended, for whatever reason
 */
export function sendFrames(
  context: ApiContext,
  frames: AsyncIterable<string>,
  stop: () => void,
): Response {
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
  const source = new FrameSource(frames);
  outgoing.once('close', () => {
    source.cancel();
    stop();
  });
  return new Response(new ReadableStream<Uint8Array>(source), { headers: { ...HEADERS } });
}

/** Passes events on as fast as the client reads them, and a comment if there is none. */
class FrameSource implements UnderlyingDefaultSource<Uint8Array> {
  readonly #frames: AsyncIterator<string>;
  #timer: NodeJS.Timeout | undefined;

  constructor(frames: AsyncIterable<string>) {
    this.#frames = frames[Symbol.asyncIterator]();
  }

  start(controller: ReadableStreamDefaultController<Uint8Array>): void {
    controller.enqueue(encoder.encode(': start\n\n')); // Sends the headers at once.
    this.#timer = setInterval(() => {
      if (controller.desiredSize! > 0) controller.enqueue(encoder.encode(':\n\n'));
    }, HEARTBEAT_MS);
  }

  async pull(controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    try {
      const { done, value } = await this.#frames.next();
      if (done !== true) return controller.enqueue(encoder.encode(value));
      controller.close();
    } catch (error) {
      controller.error(error);
    }
    clearInterval(this.#timer);
  }

  cancel(): void {
    clearInterval(this.#timer);
  }
}

async function* framesOf(notices: AsyncIterable<{ readonly type: string }>) {
  for await (const notice of notices) yield eventFrame(notice);
}

const HEADERS = {
  'content-type': EVENTS_TYPE,
  // A proxy holds events back if it compresses or buffers them. nginx buffers by default.
  'cache-control': 'no-cache, no-transform',
  'x-accel-buffering': 'no',
};
/** Proxies close connections without traffic, most after a minute. */
const HEARTBEAT_MS = 15_000;
const encoder = new TextEncoder();
