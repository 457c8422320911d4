import type { IncomingMessage } from 'node:http';
import { UsageError } from '../../core/index.ts';
import { errorResponse } from './send-error.ts';

/** Returns the response if a header asks for something that no route does. */
export function refuseHeaders({ headers, method }: IncomingMessage): Response | undefined {
  if ((headers['content-encoding'] ?? 'identity').toLowerCase() !== 'identity') {
    const text = 'the body has a Content-Encoding: send it without compression';
    return errorResponse(new UsageError('BAD_OPTION', text), 415);
  }
  if (method === 'GET' || method === 'HEAD') return undefined;
  const name = Object.keys(UNSUPPORTED).find((one) => one.toLowerCase() in headers);
  if (name === undefined) return undefined;
  const text = `the header ${name} is not supported: ${UNSUPPORTED[name]}`;
  return errorResponse(new UsageError('BAD_OPTION', text));
}

const UNCONDITIONAL = 'writes have no conditions, so read and write under a lock instead';
/** Ignoring these would change what a write does. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  'If-Match': UNCONDITIONAL,
  'If-None-Match': UNCONDITIONAL,
  'If-Unmodified-Since': UNCONDITIONAL,
  'Content-Range': 'send the whole value',
  'Idempotency-Key': 'a repeated request is carried out again',
  'Last-Event-ID': 'this stream cannot be resumed, and a new request is carried out again',
  'X-HTTP-Method-Override': 'use that method',
};
