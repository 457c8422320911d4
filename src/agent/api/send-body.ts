/** Sends answers within the daemon's budget, and large ones only as fast as the client reads. */
import type { ReadableStreamDefaultController, UnderlyingDefaultSource } from 'node:stream/web';
import type { Content } from '../../features/kit/content.ts';
import { BYTES_TYPE } from '../client/media-types.ts';
import { inTurn } from './in-turn.ts';
import { SMALL_BYTES } from './memory-budget.ts';
import type { ApiContext } from './route.ts';

export type Piece = string | Uint8Array;
export const JSON_HEADERS = { 'content-type': 'application/json' };

/** @throws HearsayError TOO_MANY_REQUESTS, but only for a request without effects */
export function sendJson(context: ApiContext, answer: unknown): Response {
  return sendWhole(context, JSON.stringify(answer), JSON_HEADERS);
}

/** The same, but bytes are sent as they are. */
export function sendContent(context: ApiContext, value: Content): Response {
  if (!(value instanceof Uint8Array)) return sendJson(context, value);
  return sendWhole(context, value, { 'content-type': BYTES_TYPE });
}

/** The caller accounts for the memory of the pieces. */
export function sendPieces(
  pieces: Iterable<Piece> | AsyncIterable<Piece>,
  headers: Readonly<Record<string, string>>,
): Response {
  const body = new ReadableStream(new SliceSource(pieces), { highWaterMark: 0 });
  return new Response(body, { headers: { ...headers } });
}

/** Joins short texts, because each write costs more than its bytes. */
export function* joined(texts: Iterable<string>): Generator<string> {
  let batch = '';
  for (const text of texts) {
    batch += text;
    if (batch.length < SMALL_BYTES) continue;
    yield batch;
    batch = '';
  }
  if (batch !== '') yield batch;
}

function sendWhole(context: ApiContext, body: Piece, headers: Record<string, string>): Response {
  if (body.length <= SMALL_BYTES) return new Response(body, { headers: { ...headers } });
  const [{ outgoing }, budget] = [context.env, context.get('budget')];
  const length = Buffer.byteLength(body);
  // A route that has reserved room has only estimated it.
  if (context.req.method === 'GET' && !budget.hasShare(outgoing)) budget.take(outgoing, length);
  else budget.force(outgoing, length);
  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  return sendPieces([bytes], { ...headers, 'content-length': String(length) });
}

/** Slices show the budget whether a client makes progress, and let other requests in between. */
class SliceSource implements UnderlyingDefaultSource<Uint8Array> {
  readonly #pieces: Iterator<Piece> | AsyncIterator<Piece>;
  #rest: Uint8Array | undefined;
  #isBusy = false;

  constructor(pieces: Iterable<Piece> | AsyncIterable<Piece>) {
    this.#pieces =
      Symbol.iterator in pieces ? pieces[Symbol.iterator]() : pieces[Symbol.asyncIterator]();
  }

  async pull(controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    const bytes = await (this.#isBusy ? inTurn(async () => this.#next()) : this.#next());
    if (bytes === undefined) return controller.close();
    this.#isBusy = bytes.length >= SMALL_BYTES;
    this.#rest = bytes.length > SLICE_BYTES ? bytes.subarray(SLICE_BYTES) : undefined;
    controller.enqueue(bytes.subarray(0, SLICE_BYTES));
  }

  async #next(): Promise<Uint8Array | undefined> {
    if (this.#rest !== undefined) return this.#rest;
    const next = await this.#pieces.next();
    if (next.done === true) return undefined;
    return typeof next.value === 'string' ? Buffer.from(next.value) : next.value;
  }
}

const SLICE_BYTES = 256 * 1024;
