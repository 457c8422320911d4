/** Reads the result or the stream of a call that the daemon makes. */
import { HearsayError, textBytes, UsageError } from '../../../core/index.ts';
import type { Content } from '../../../features/kit/content.ts';
import { PAYLOAD_LIMIT } from '../../../features/send/messages.ts';
import type { ServiceStreamOptions } from '../../../features/services/api/callers.ts';
import { onAbort } from '../../../membership/api/subscription.ts';
import { errorOf, SILENCE_MS_MAX, type AgentConnection } from '../agent-connection.ts';
import type { CallNotice } from '../messages.ts';

/** @param skill encoded for a path */
export async function* remoteCall(
  connection: AgentConnection,
  skill: string,
  body: Content | object | undefined,
  { idleMs, key, signal, timeoutMs, where = {} }: ServiceStreamOptions,
): AsyncGenerator<Content | undefined, void> {
  const query = new URLSearchParams({ stream: '' });
  if (key !== undefined) query.set('key', key);
  if (timeoutMs !== undefined) query.set('timeout', `${timeoutMs}ms`);
  if (idleMs !== undefined) query.set('idle', `${idleMs}ms`);
  for (const [name, value] of Object.entries(where))
    query.append('tag', `${name}=${value}`.replaceAll(',', '\\,'));
  checkSize(body);
  const route = `/v1/calls/${skill}?${query.toString()}`;
  // By then, a daemon that isn't frozen has reported the timeout.
  const waitMs = Math.min(idleMs ?? Infinity, timeoutMs ?? idleMs ?? IDLE_MS) + GRACE_MS;
  const stop = new AbortController();
  const timer = setTimeout(() => stop.abort(), waitMs);
  const unlisten = onAbort(signal, () => stop.abort());
  const options = {
    abort: stop.signal,
    body,
    signal: stop.signal,
    silenceMsMax: Math.min(waitMs, SILENCE_MS_MAX),
  };
  try {
    for await (const notice of connection.events<CallNotice>('POST', route, options)) {
      clearTimeout(timer);
      if (notice.type === 'end') return;
      if (notice.type === 'failed') throw errorOf(notice.error);
      const { base64, value } = notice;
      yield base64 === undefined ? value : Uint8Array.fromBase64(base64);
    }
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
    unlisten();
  }
  if (signal?.aborted) throw new HearsayError('ABORTED', `the call was cancelled; ${MAY_HAVE_RUN}`);
  const text = `the daemon at ${connection.url} stopped responding during the call`;
  throw new HearsayError('NO_AGENT', `${text}; ${MAY_HAVE_RUN}`);
}

/** The daemon would close the connection on a large body, and its refusal could be lost. */
function checkSize(body: Content | object | undefined): void {
  const { bytesMax, code } = PAYLOAD_LIMIT;
  const bytes = body instanceof Uint8Array ? body.length : textBytes(JSON.stringify(body) ?? '');
  if (bytes > bytesMax)
    throw new UsageError(code, `payload: ${bytes} bytes exceeds the ${bytesMax}-byte limit`);
}

const MAY_HAVE_RUN = 'the handler may have run';
/** The default of `services.stream`. */
const IDLE_MS = 10_000;
/** Time for the request and the response, even on a busy machine. */
const GRACE_MS = 5000;
