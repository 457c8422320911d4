import { createParser } from 'eventsource-parser';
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
  const events: ServerSentEvent[] = [];
  const parser = createParser({ onEvent: ({ id, data }) => events.push({ id, data }) });
  try {
    for (;;) {
      const timer = silenceMsMax === undefined ? undefined : setTimeout(cancel, silenceMsMax);
      const { done, value } = await reader.read().finally(() => clearTimeout(timer));
      if (done) return;
      parser.feed(decoder.decode(value, { stream: true }));
      yield* events.splice(0);
    }
  } finally {
    leaveSignal();
    cancel();
  }
}
