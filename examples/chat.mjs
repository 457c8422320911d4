// A chat over three servers, each in its own process: node examples/chat.mjs
// It needs `npm install socket.io`, or `npm run build` in a checkout.
// Open two of the addresses, then end the third server with kill -9.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { joinCluster } from 'hearsay';
import { createAdapter } from 'hearsay/socket.io';
import { Server } from 'socket.io';

const PAGE = `<!doctype html><html lang="en"><title>hearsay chat</title>
<meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
<style>
  :root { color-scheme: light dark; font: 1rem/1.5 system-ui }
  main { max-width: 36rem; margin: auto; overflow-wrap: anywhere }
  #log { height: 55vh; overflow: auto; padding: 0 1rem; border: 1px solid gray }
  form { display: flex; gap: .5rem; margin-top: .5rem }
  input, button { font: inherit; padding: .4rem 1rem } input { flex: 1; min-width: 0 }
</style>
<main><h1>hearsay chat</h1><p id="info" role="status">Connecting…</p>
<div id="log" role="log" tabindex="0"></div>
<form><input aria-label="Message" maxlength="500" required autofocus><button>Send</button></form>
</main><script src="/socket.io/socket.io.js"></script>
<script>
  const [info, log, form, input] = document.querySelectorAll('#info, #log, form, input');
  const socket = io();
  socket.on('info', (text) => (info.textContent = text));
  socket.on('disconnect', () => (info.textContent = 'This server is gone. Open another one.'));
  socket.on('chat', (text) => {
    log.appendChild(document.createElement('p')).textContent = text;
    log.scrollTop = log.scrollHeight;
  });
  form.onsubmit = (event) => {
    event.preventDefault();
    socket.emit('chat', input.value);
    form.reset();
  };
</script>`;

const [name, ...seeds] = process.argv.slice(2);
if (name === undefined) {
  for (const server of ['a', 'b', 'c']) {
    const [address] = await once(fork(import.meta.filename, [server, ...seeds]), 'message');
    seeds.push(address);
  }
} else {
  process.on('disconnect', () => process.exit());
  const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
  const http = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(PAGE);
  });
  const io = new Server(http, { adapter: createAdapter(cluster) });
  io.on('connection', (socket) => {
    socket.on('chat', (text) => {
      if (typeof text !== 'string') return;
      io.emit('chat', `${socket.id.slice(0, 4)} on ${name}: ${text.slice(0, 500)}`);
    });
  });
  const showInfo = ({ length }) =>
    io.local.emit('info', `Server ${name} · servers: ${cluster.members.size} · online: ${length}`);
  setInterval(() => io.fetchSockets().then(showInfo, console.error), 1000);
  await once(http.listen(0, '127.0.0.1'), 'listening');
  console.log(`${name}: http://127.0.0.1:${http.address().port} (process ${process.pid})`);
  process.send?.(cluster.self.address);
}
