// Serves one recipe of the manual to a client of that library. Lines of input control both.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { createTRPCClient, createWSClient, wsLink } from '@trpc/client';
import { applyWSSHandler } from '@trpc/server/adapters/ws';
import { createClient } from 'graphql-ws';
import { useServer } from 'graphql-ws/use/ws';
import { WebSocket, WebSocketServer } from 'ws';

const { posts, router, schema } = await import(`./${process.argv[2]}.js`);
const wss = new WebSocketServer({ host: '127.0.0.1', port: 0 });
await once(wss, 'listening');
const url = `ws://127.0.0.1:${wss.address().port}`;
if (router) applyWSSHandler({ wss, router });
else useServer({ schema }, wss);

// Reports when the iterator starts and ends. Its buffer is small, so that a burst overflows.
const events = posts.events.bind(posts);
posts.events = (options) => {
  const stream = events({ ...options, bufferMax: 2 });
  const end = stream.end.bind(stream);
  stream.end = () => (end(), console.log('ended'));
  console.log('subscribed');
  return stream;
};

function subscribe() {
  if (router) {
    globalThis.WebSocket ??= WebSocket;
    const client = createTRPCClient({ links: [wsLink({ client: createWSClient({ url }) })] });
    const onData = (post) => console.log('got', post.title ?? post);
    return client.posted.subscribe(undefined, { onData }).unsubscribe;
  }
  const next = ({ data, errors }) => console.log('got', data.posted?.title ?? errors[0].message);
  return createClient({ url, webSocketImpl: WebSocket }).subscribe(
    { query: 'subscription { posted { title } }' },
    { next, error: console.error, complete() {} },
  );
}

let unsubscribe;
const commands = {
  subscribe: () => (unsubscribe = subscribe()),
  unsubscribe: () => unsubscribe(),
  cut: () => wss.clients.forEach((socket) => socket.terminate()),
  publish: (titles) => Promise.all(titles.map((title) => posts.publish({ title }))),
};
for await (const line of createInterface(process.stdin)) {
  const [command, ...words] = line.split(' ');
  await commands[command](words);
}
