/** Turns the body of a worker's response into a result or a stream, by its content type. */
import type { IncomingMessage } from 'node:http';
import { createParser, type ErrorType, type EventSourceMessage } from 'eventsource-parser';
import { startsLikeJson } from '../../../agent/client/parse-value.ts';
import { PAYLOAD_LIMIT } from '../../../features/send/messages.ts';

export function readResult(response: IncomingMessage): unknown {
  const type = typeOf(response);
  const isLines = /^application\/(x-)?(ndjson|jsonl|jsonlines)$/.test(type);
  if (!isLines && type !== 'text/event-stream') return readBody(response);
  const texts = partsOf<string>(response.setEncoding('utf8'));
  // A generator that is closed before its first item never runs its `finally`.
  const destroy = (): unknown => response.destroy();
  return Object.assign(isLines ? readLines(texts) : readEvents(texts), { destroy });
}

export async function readBody(response: IncomingMessage): Promise<unknown> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of partsOf<Buffer>(response)) {
    checkSize((size += part.length));
    parts.push(part);
  }
  const [type, body] = [typeOf(response), Buffer.concat(parts)];
  if (type.startsWith('text/')) return body.toString();
  if (size === 0) return undefined;
  return /[/+]json$/.test(type) ? parseJson(new TextDecoder().decode(body)) : body;
}

async function* readLines(texts: AsyncIterable<string>): AsyncGenerator {
  let rest = '';
  for await (const text of texts) {
    const lines = (rest + text).split('\n');
    rest = lines.pop()!;
    for (const line of lines) if (line.trim() !== '') yield parseJson(line.trim());
    checkSize(rest.length);
  }
  if (rest.trim() !== '') yield parseJson(rest.trim());
}

async function* readEvents(texts: AsyncIterable<string>): AsyncGenerator {
  const events: EventSourceMessage[] = [];
  const seen = new Set<ErrorType | 'event'>();
  const parser = createParser({
    maxBufferSize: PAYLOAD_LIMIT.bytesMax,
    onEvent: (event) => events.push(event) && seen.add('event'),
    onError: ({ type }) => seen.add(type),
  });
  let [last, size] = ['\n', 0];
  for await (last of texts) {
    parser.feed(last);
    if (yield* itemsOf(events.splice(0))) return;
    if (seen.has('max-buffer-size-exceeded')) throw new Error(TOO_LARGE);
    if (!seen.has('event')) checkSize((size += last.length));
  }
  const isComplete = /[\r\n]$/.test(last);
  if (isComplete) parser.feed('\n\n'); // Some servers leave out the last blank line.
  if (!seen.has('event') && (seen.has('unknown-field') || !isComplete)) throw new Error(NO_EVENTS);
  if (!isComplete) throw new Error('its server ended the stream in the middle of a line');
  yield* itemsOf(events);
}

/** Returns true at `[DONE]`, after which some servers keep the connection open. */
function* itemsOf(events: readonly EventSourceMessage[]): Generator<unknown, boolean> {
  for (const { data, event } of events) {
    if (event === 'error')
      throw Object.assign(new Error('its server sent an error event'), { data: valueOf(data) });
    if (data === '[DONE]') return true;
    yield valueOf(data);
  }
  return false;
}

/** A token such as ` 42`, `true` or `[` stays text. */
function valueOf(data: string): unknown {
  try {
    return startsLikeJson(data) ? parseJson(data) : data;
  } catch {
    return data;
  }
}

/** An integer that a JavaScript number would round becomes a string, as in protobuf's JSON. */
function parseJson(text: string): unknown {
  try {
    if (!/\d{16}|\de\+?\d{3}/i.test(text)) return JSON.parse(text);
    return JSON.parse(text, (_, value: unknown, { source = '' }: { source?: string } = {}) => {
      const isRounded = /^-?\d+$/.test(source) && !Number.isSafeInteger(value);
      return isRounded || value === Infinity || value === -Infinity ? source : value;
    });
  } catch {
    throw new Error('its server sent invalid JSON'); // V8's message would quote it.
  }
}

async function* partsOf<T>(response: IncomingMessage): AsyncGenerator<T> {
  try {
    yield* response as AsyncIterable<T>;
  } catch {
    throw new Error('its server closed the connection in the middle of its response');
  }
}

function typeOf({ headers }: IncomingMessage): string {
  return headers['content-type']?.split(';')[0]!.trim().toLowerCase() ?? '';
}

function checkSize(size: number): void {
  if (size > PAYLOAD_LIMIT.bytesMax) throw new Error(TOO_LARGE);
}

const NO_EVENTS = 'its server sent no event: each needs a line `data: …`, and then a blank line';
const TOO_LARGE = 'its server sent a value of over 1 MiB: stream it in parts, or return a key';
