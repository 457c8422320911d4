import type { AbortSignalLike } from '../../membership/api/node-handle.ts';
import { onAbort } from '../../membership/api/subscription.ts';
import type { FetchResponse } from './fetch.ts';

export interface ServerSentEvent {
  /** Undefined if the event has none. */
  readonly id: string | undefined;
  readonly data: string;
}

export interface ReadOptions {
  /** Ends the stream. */
  readonly signal?: AbortSignalLike | undefined;
  /** Ends the stream if nothing arrives in this time. */
  readonly silenceMsMax?: number | undefined;
}

/** Reads server-sent events until the response ends. */
export async function* readServerSentEvents(
  response: FetchResponse,
  { signal, silenceMsMax }: ReadOptions = {},
): AsyncGenerator<ServerSentEvent, void> {
  const reader = response.body?.getReader();
  if (reader === undefined) return;
  const cancel = (): void => void reader.cancel().catch(() => {});
  const leaveSignal = onAbort(signal, cancel);
  const decoder = new TextDecoder();
  let rest = '';
  try {
    for (;;) {
      const timer = silenceMsMax === undefined ? undefined : setTimeout(cancel, silenceMsMax);
      const { done, value } = await reader.read().finally(() => clearTimeout(timer));
      if (done) return;
      const blocks = (rest + decoder.decode(value, { stream: true })).split('\n\n');
      rest = blocks.pop() ?? '';
      for (const block of blocks) {
        const data = fieldOf(block, 'data');
        if (data !== undefined) yield { id: fieldOf(block, 'id'), data };
      }
    }
  } finally {
    leaveSignal();
    cancel();
  }
}

/** Joins the lines of a field. Undefined if there is none, as in a comment. */
function fieldOf(block: string, field: string): string | undefined {
  const prefix = `${field}:`;
  const lines = block.split('\n').filter((line) => line.startsWith(prefix));
  if (lines.length === 0) return undefined;
  return lines.map((line) => line.slice(prefix.length).replace(/^ /, '')).join('\n');
}
