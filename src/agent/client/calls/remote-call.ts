/** Reads the result or the stream of a call that the agent makes. */
import { HearsayError } from '../../../core/index.ts';
import type { Content } from '../../../features/kit/content.ts';
import type { ServiceStreamOptions } from '../../../features/services/api/callers.ts';
import { errorOf, SILENCE_MS_MAX, type AgentConnection } from '../agent-connection.ts';
import type { CallNotice } from '../messages.ts';

/** @param skill encoded for a path */
export async function* remoteCall(
  connection: AgentConnection,
  skill: string,
  body: Content | object | undefined,
  { key, signal, timeoutMs, where = {} }: ServiceStreamOptions,
): AsyncGenerator<Content | undefined, void> {
  const query = new URLSearchParams({ stream: '' });
  if (key !== undefined) query.set('key', key);
  if (timeoutMs !== undefined) query.set('timeout', `${timeoutMs}ms`);
  for (const [name, value] of Object.entries(where))
    query.append('tag', `${name}=${value}`.replaceAll(',', '\\,'));
  const route = `/v1/calls/${skill}?${query.toString()}`;
  const options = { body, signal, silenceMsMax: SILENCE_MS_MAX };
  const notices = signal?.aborted ? [] : connection.events<CallNotice>('POST', route, options);
  for await (const notice of notices) {
    if (notice.type === 'end') return;
    if (notice.type === 'failed') throw errorOf(notice.error);
    const { base64, value } = notice;
    yield base64 === undefined
      ? value
      : Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0));
  }
  if (signal?.aborted) throw new HearsayError('ABORTED', `the call was cancelled; ${MAY_HAVE_RUN}`);
  const text = `the agent at ${connection.url} stopped responding during the call`;
  throw new HearsayError('NO_AGENT', `${text}; ${MAY_HAVE_RUN}`);
}

const MAY_HAVE_RUN = 'the handler may have run';
