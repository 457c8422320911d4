/** Sends answers within the daemon's budget. */
import type { Content } from '../../features/kit/content.ts';
import { BYTES_TYPE } from '../client/media-types.ts';
import { BodyWriter, isChunks, type Piece, type TakePiece } from '../transfers/body-writer.ts';
import { SMALL_BYTES } from '../transfers/memory-budget.ts';
import type { ApiContext } from './route.ts';

export type Answer = Response | Promise<Response>;
type Headers = Readonly<Record<string, string>>;

export const JSON_HEADERS = { 'content-type': 'application/json' };
export const BYTES_HEADERS = { 'content-type': BYTES_TYPE };

/** @throws HearsayError TOO_MANY_REQUESTS, but only for a request without effects */
export function sendJson(context: ApiContext, answer: unknown): Answer {
  return sendWhole(context, JSON.stringify(answer), JSON_HEADERS);
}

/** The same, but bytes are sent as they are. */
export function sendContent(context: ApiContext, value: Content): Answer {
  if (!(value instanceof Uint8Array)) return sendJson(context, value);
  return sendWhole(context, value, BYTES_HEADERS);
}

/** The caller accounts for the memory of the pieces. */
export function sendPieces({ env, req }: ApiContext, take: TakePiece, headers: Headers): Answer {
  if (req.method === 'HEAD') return new Response(null, { headers: { ...headers } });
  env.outgoing.writeHead(200, headers);
  // Hono would send the headers again if this resolved.
  return new Promise((_, reject) => void new BodyWriter(env.outgoing, take).run().catch(reject));
}

export function sendWhole(context: ApiContext, body: Piece, headers: Headers): Answer {
  if (!isChunks(body) && body.length <= SMALL_BYTES)
    return new Response(body, { headers: { ...headers } });
  const [{ outgoing }, budget] = [context.env, context.get('budget')];
  const length = typeof body === 'string' ? Buffer.byteLength(body) : body.length;
  // A route that has reserved room has only estimated it.
  const isRead = ['GET', 'HEAD'].includes(context.req.method);
  if (isRead && !budget.hasShare(outgoing)) budget.take(outgoing, length);
  else budget.force(outgoing, length);
  const pieces = [body];
  return sendPieces(context, () => pieces.pop(), { ...headers, 'content-length': String(length) });
}
