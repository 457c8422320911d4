import { expect, test } from 'vitest';
import { readServerSentEvents } from './server-sent-events.ts';

test.each(['\n', '\r\n'])('reads events that arrive byte by byte, with %j', async (lineEnd) => {
  const text = ': alive\n\nid: 7\ndata: é\ndata: b\n\ndata: c\n\ndata: cut off';
  const body = new ReadableStream<Uint8Array>({
    start(stream) {
      for (const byte of Buffer.from(text.replaceAll('\n', lineEnd)))
        stream.enqueue(Uint8Array.of(byte));
      stream.close();
    },
  });
  const events = [];
  for await (const event of readServerSentEvents(new Response(body))) events.push(event);
  expect(events).toEqual([
    { id: '7', data: 'é\nb' },
    { id: undefined, data: 'c' },
  ]);
});
