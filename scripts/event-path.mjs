// `node scripts/event-path.mjs`: prints the files that an event passes, from `publish` to the
// socket and from a socket to the listener. A file counts if it is on the stack when the event
// moves on: into a queue, to the socket, or to the listener. Calls that return first do not count.
import { randomBytes } from 'node:crypto';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureBuilt, ensureInstalled } from './checkout.mjs';
import { compiled } from './docs/files.mjs';

ensureInstalled();
ensureBuilt();
const { joinCluster } = await compiled('entries/hearsay.js');
const options = { bind: '127.0.0.1:0', secret: randomBytes(32).toString('base64') };
const a = await joinCluster({ ...options, name: 'a' });
const b = await joinCluster({ ...options, name: 'b', seeds: [a.self.address] });
const paths = { 'publish to the socket': new Set(), 'socket to the listener': new Set() };
let path;
const note = () => {
  const files = [...new Error().stack.matchAll(/\/dist\/(\S+)\.js/g)].map(([, file]) => file);
  for (const file of files.toReversed()) path?.add(file);
};
const before = (object, method, spy) => {
  const original = object[method];
  object[method] = function (...args) {
    spy(...args);
    return original.apply(this, args);
  };
};

const topic = a.topic('t');
b.topic('t').on(() => {
  note();
  path = undefined;
});
for (const step of ['opens the link', 'opens the channel']) {
  await topic.publish(step);
  await sleep(1000);
}

Error.stackTraceLimit = Infinity;
before(Array.prototype, 'push', (item) => {
  if (item?.message?.runs?.length > 0 || item?.notice !== undefined) note();
  if (item?.type === 'event-published' && path === paths['socket to the listener']) note();
});
before(Socket.prototype, 'write', () => path === paths['publish to the socket'] && note());
path = paths['publish to the socket'];
await topic.publish('is followed');
await Promise.resolve();
path = paths['socket to the listener'];
await sleep(1000);
await Promise.all([a.leave(), b.leave()]);

for (const [what, files] of Object.entries(paths)) {
  process.stdout.write(`${what}: ${files.size} files\n  ${[...files].join('\n  ')}\n`);
}
