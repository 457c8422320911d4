import { isUtf8 } from 'node:buffer';
import type { z } from 'zod';
import { BYTES_TYPE, mediaTypeOf } from '../client/media-types.ts';
import { UsageError } from '../../core/index.ts';
import { adviceFor } from '../../cluster/options/setting-schema.ts';
import { fields, payload, takesBytes } from './fields.ts';
import type { ApiContext, Route } from './route.ts';

/**
 * Returns the checked body of a request. An empty body counts as `{}`.
 *
 * @throws UsageError BAD_OPTION or VALUE_UNUSABLE
 */
export async function readBody({ req }: ApiContext, schema: Route['body'] = NONE) {
  const isContent = takesBytes(schema);
  const bytes = new Uint8Array(await req.arrayBuffer());
  if (isContent && mediaTypeOf(req.header('content-type')) === BYTES_TYPE) return bytes;
  if (schema === payload && bytes.length === 0) return undefined;
  // A decoder would replace the other characters.
  if (!isUtf8(bytes)) {
    const text = `the body is not UTF-8: send UTF-8 JSON, or bytes as ${BYTES_TYPE}`;
    throw new UsageError(isContent ? 'VALUE_UNUSABLE' : 'BAD_OPTION', text);
  }
  const text = new TextDecoder().decode(bytes);
  try {
    return checked(schema, text === '' && !isContent ? {} : JSON.parse(text), 'body');
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    if (!isContent) throw new UsageError('BAD_OPTION', 'the body is not valid JSON');
    const problem = text === '' ? 'the body is missing' : 'the body is not valid JSON';
    const advice = `send JSON (strings need double quotes), or bytes as ${BYTES_TYPE}`;
    throw new UsageError('VALUE_UNUSABLE', `${problem}: ${advice}`);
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
