import type { ReadableStreamDefaultController, UnderlyingSource } from 'node:stream/web';
import { HearsayError } from '../../core/index.ts';
import type { ApiContext } from './route.ts';
import { eventFrame } from '../events/event-log.ts';

/**
 * Responds with server-sent events.
 *
 * @param source stream behind `notices`; ended when the client disconnects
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
 * @param stop called when the client disconnects
 */
export function sendFrames(
  context: ApiContext,
  frames: AsyncIterable<string>,
  stop: () => void,
): Response {
  const { outgoing, caller } = context.env;
  if (caller.streams?.allowStream(outgoing, caller.isRevoked) === false) {
    stop();
    throw new HearsayError('TOO_MANY_REQUESTS', 'too many streams are open: close one');
  }
  const body = new ReadableStream<Uint8Array>(new FrameSource(frames, stop));
  return new Response(body, {
    headers: { 'content-type': 'text/event-stream', 'cache-control': 'no-cache' },
  });
}

/** Passes events on as fast as the client reads them, and a comment if there is none. */
class FrameSource implements UnderlyingSource<Uint8Array> {
  readonly #frames: AsyncIterator<string>;
  readonly #stop: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(frames: AsyncIterable<string>, stop: () => void) {
    this.#frames = frames[Symbol.asyncIterator]();
    this.#stop = stop;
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

  /** Called when the client disconnects. */
  cancel(): void {
    clearInterval(this.#timer);
    this.#stop();
  }
}

async function* framesOf(notices: AsyncIterable<{ readonly type: string }>) {
  for await (const notice of notices) yield eventFrame(notice);
}

/** Proxies close connections without traffic, most after a minute. */
const HEARTBEAT_MS = 15_000;
const encoder = new TextEncoder();
