import type { Content } from '../../features/kit/content.ts';
import { BYTES_TYPE } from '../client/media-types.ts';
import type { ApiContext } from './route.ts';

/** Responds with bytes as they are, and with any other value as JSON. */
export function contentResponse(context: ApiContext, value: Content): Response {
  if (!(value instanceof Uint8Array)) return context.json(value);
  return context.body(new Uint8Array(value), 200, { 'content-type': BYTES_TYPE });
}
