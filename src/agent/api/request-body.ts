import { isUtf8 } from 'node:buffer';
import type { z } from 'zod';
import { changedNumberText } from '../client/changed-number.ts';
import { BYTES_TYPE, mediaTypeOf } from '../client/media-types.ts';
import { UsageError, type ErrorCode } from '../../core/index.ts';
import { adviceFor } from '../../cluster/options/setting-schema.ts';
import { PAYLOAD_LIMIT } from '../../features/send/messages.ts';
import { collectIfShort } from '../transfers/collect-garbage.ts';
import { content, fields, payload, takesBytes } from './fields.ts';
import { SMALL_BYTES } from '../transfers/memory-budget.ts';
import type { ApiContext, Route } from './route.ts';
import { errorResponse } from './send-error.ts';

/**
 * Receives a body within the daemon's budget. Returns the response if it's too large.
 *
 * @throws HearsayError TOO_MANY_REQUESTS
 */
export async function receiveBody(
  context: ApiContext,
  schema: Route['body'],
): Promise<Buffer<ArrayBuffer> | Response> {
  const [{ outgoing }, budget] = [context.env, context.get('budget')];
  const { bytesMax, code } = BODY_LIMITS.get(schema) ?? BODY_LIMIT;
  const tooLarge = (): Response =>
    errorResponse(new UsageError(code, `the body exceeds the limit of ${bytesMax} bytes`), 413);
  const stated = Number(outgoing.req.headers['content-length'] ?? 0);
  if (stated > bytesMax) return tooLarge();
  const reserve = async (bytes: number): Promise<void> =>
    budget.reserve(outgoing, bytes > SMALL_BYTES ? COPIES * bytes : 0);
  collectIfShort(); // A refused body is garbage too.
  await reserve(stated);
  let [body, length] = [Buffer.allocUnsafe(stated), 0];
  // The server drains a refused body, so that the connection's next request works.
  const chunks = outgoing.req.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  for await (const chunk of chunks) {
    const end = length + chunk.length;
    if (end > bytesMax) return tooLarge();
    if (end > body.length) {
      // Without a length, a body is taken for the largest of its class.
      const most = [SMALL_BYTES, MEDIUM_BYTES].find((one) => end <= one) ?? bytesMax;
      await reserve(most);
      body = Buffer.concat([body], Math.min(2 * end, most));
    }
    length += chunk.copy(body, length);
  }
  return body.subarray(0, length);
}

/**
 * Returns the checked value of a body. An empty body counts as `{}`.
 *
 * @throws UsageError BAD_OPTION or VALUE_UNUSABLE
 */
export function parseBody(
  { req }: ApiContext,
  bytes: Buffer<ArrayBuffer>,
  schema: Route['body'] = NONE,
): unknown {
  const isContent = takesBytes(schema);
  const code = isContent ? 'VALUE_UNUSABLE' : 'BAD_OPTION';
  if (isContent && mediaTypeOf(req.header('content-type')) === BYTES_TYPE) return bytes;
  if (schema === payload && bytes.length === 0) return undefined;
  // A decoder would replace the other characters.
  const orBytes = isContent ? `, or bytes as ${BYTES_TYPE}` : '';
  if (!isUtf8(bytes))
    throw new UsageError(code, `the body is not UTF-8: send UTF-8 JSON${orBytes}`);
  const text = decoder.decode(bytes);
  // Frees it at once, because the value makes more copies. Small buffers share a pool.
  if (bytes.length > Buffer.poolSize) bytes.buffer.transfer(0);
  try {
    const value: unknown = text === '' && !isContent ? {} : JSON.parse(text);
    const changed = changedNumberText(text);
    if (changed !== undefined) throw new UsageError(code, `${changed}: send it as a string`);
    return checked(schema, value, 'body');
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(code, 'the body is nested too deeply');
    if (!(error instanceof SyntaxError)) throw error;
    if (!isContent) throw new UsageError(code, 'the body is not valid JSON');
    const problem = text === '' ? 'the body is missing' : 'the body is not valid JSON';
    const advice = `send JSON (strings need double quotes) without NaN${orBytes}`;
    throw new UsageError(code, `${problem}: ${advice}`);
  }
}

/**
 * @param what names `given` in the message
 * @throws UsageError BAD_OPTION
 */
export function checked(schema: z.ZodType, given: unknown, what: string): unknown {
  const { data, error } = schema.safeParse(given, { error: adviceFor });
  if (error === undefined) return data;
  const issues = error.issues.map(
    ({ path, message }) => `${path.length > 0 ? path.join('.') : what}: ${message}`,
  );
  throw new UsageError('BAD_OPTION', issues.join('; '));
}

const NONE = fields({});
/** A call keeps its body as a value and as a message. */
const COPIES = 2;
const MEDIUM_BYTES = 256 * 1024;
const decoder = new TextDecoder();
/** The largest body has 1 MiB of tags with JSON escapes. */
const BODY_LIMIT = { bytesMax: 2 * 2 ** 20, code: 'BAD_OPTION' } as const;
const BODY_LIMITS = new Map<Route['body'], { bytesMax: number; code: ErrorCode }>([
  // The largest value with its JSON escapes.
  [content, { bytesMax: 32 * 2 ** 20, code: 'VALUE_TOO_LARGE' }],
  [payload, PAYLOAD_LIMIT],
]);
