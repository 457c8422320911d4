import type { HonoRequest } from 'hono';
import { HearsayError, UsageError, type ErrorCode } from '../../core/index.ts';
import type { ErrorFields } from '../client/messages.ts';
import { loadHttp } from './load-http.ts';

/**
 * Responds with `application/problem+json` (RFC 9457). `HearsayClient` reads `error`.
 *
 * @param status replaces the status that belongs to the error code
 */
export function errorResponse(error: Error, status = httpStatus(error)): Response {
  const fields = errorFields(error);
  const title = loadHttp().STATUS_CODES[status];
  const problem = { type: 'about:blank', title, status, detail: fields.message, code: fields.code };
  const headers = {
    'content-type': 'application/problem+json',
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
    ...((status === 429 || fields.code === 'VIEW_INCOMPLETE') && { 'retry-after': '1' }),
  };
  return Response.json({ ...problem, error: fields }, { status, headers });
}

export function errorFields(error: Error): ErrorFields {
  if (!(error instanceof HearsayError))
    return { code: 'FAILED', message: 'internal error: see the daemon log for the cause' };
  const { cause, code, message } = error;
  // Other causes are local errors, which clients must not see.
  return code === 'HANDLER_FAILED' ? { code, message, cause } : { code, message };
}

export function unknownRoute({ method, path }: HonoRequest): Response {
  const text = `unknown route ${method} ${path}${pathAdvice(path)}`;
  return errorResponse(new UsageError('BAD_OPTION', text), 404);
}

function pathAdvice(path: string): string {
  // Clients resolve `.` and `..` in a path, even if they are encoded.
  if (/.\/$/.test(path)) return ': a name in a path cannot be empty, `.` or `..`';
  const hasSlash = /^\/v1\/(locks|map|members|state|topics)\/.*\//.test(path);
  return hasSlash ? ': encode any / in a key or name as %2F' : '';
}

function httpStatus(error: Error): number {
  if (!(error instanceof HearsayError)) return 500;
  return STATUS_BY_CODE[error.code] ?? (error instanceof UsageError ? 400 : 502);
}

const STATUS_BY_CODE: Readonly<Partial<Record<ErrorCode, number>>> = {
  NO_ACCESS: 403,
  NOT_PERMITTED: 403,
  NO_SUCH_KEY: 404,
  NO_SUCH_MEMBER: 404,
  NO_SUCH_TRACE: 404,
  NOT_RUNNING: 409,
  VIEW_INCOMPLETE: 503,
  MAP_UNAVAILABLE: 503,
  WRITE_TIMEOUT: 503,
  WRITE_UNCONFIRMED: 503,
  LOCKS_UNAVAILABLE: 409,
  LOCK_LOST: 410,
  EVENT_TOO_LARGE: 413,
  QUERY_TOO_LARGE: 413,
  TAGS_TOO_LARGE: 413,
  VALUE_TOO_LARGE: 413,
  TOO_MANY_REQUESTS: 429,
};
