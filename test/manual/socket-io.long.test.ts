import { expect } from 'vitest';
import { TestBrowser } from '../web/browser.ts';
import { describePage, sampleWith } from './samples.ts';
import { connect, nextEvent, serve, serveTwo } from './web-sample.ts';

const browser = new TestBrowser();
const GUIDE = 'docs/guide/socket-io.md';
const ADAPTER = 'socket.io/default';
const SERVER = sampleWith(GUIDE, 'joinCluster');

describePage(GUIDE, {
  joinCluster: async (sample, context) => {
    const [a, b] = await serveTwo(sample, ADAPTER);
    const [here, there] = [await connect(a.url, context), await connect(b.url, context)];
    here.emit('chat', 'hello');
    expect(await nextEvent(there, 'chat')).toBe('hello');
  },
  'socket.io-client': async (sample) => {
    const { url } = await serve(sample, { code: SERVER });
    const after = "socket.on('connect', () => console.log(socket.io.engine.transport.name));";
    await sample.start({ before: `const url = '${url}';`, after }).line(/^websocket$/);
  },
  signOut: async (sample, context) => {
    const after = "io.on('connection', (socket) => socket.on('out', signOut).join('user:ada'));";
    const [a, b] = await serveTwo(sample, ADAPTER, { before: SERVER, after });
    const [here, there] = [await connect(a.url, context), await connect(b.url, context)];
    here.emit('out', 'ada');
    const events = await Promise.all([nextEvent(there, 'notice'), nextEvent(there, 'disconnect')]);
    expect(events).toEqual(['signed out on 2 devices', 'io server disconnect']);
  },
  connectionStateRecovery: async (sample, context) => {
    const code = SERVER.replace(/^const io = .*/m, sample.code) + sampleWith(GUIDE, 'SIGTERM');
    const [a, b] = await serveTwo(sample, ADAPTER, { code });
    const mover = await connect(a.url, context, { reconnection: false });
    const other = await connect(b.url, context);
    other.emit('chat', 'first');
    await Promise.all([nextEvent(mover, 'chat'), nextEvent(other, 'chat')]);
    await Promise.all([nextEvent(mover, 'disconnect'), a.app.kill('SIGTERM')]);
    await nextEvent(other.emit('chat', 'missed'), 'chat');
    Object.assign(mover.io, { uri: b.url }); // As a load balancer would.
    expect(await nextEvent(mover.connect(), 'chat')).toBe('missed');
    expect(mover.recovered).toBe(true);
  },
  SIGTERM: async (sample) => {
    const after = "cluster.on('member-left', () => console.log('left'));";
    const [a, b] = await serveTwo(sample, ADAPTER, { before: SERVER, after });
    await a.app.kill('SIGTERM');
    expect(await a.app.ended()).toBe(0);
    await b.app.line(/^left$/);
  },
});

describePage('docs/recipes/chat.md', {
  '// chat.mjs': async (sample, context) => {
    const [a, b] = await serveTwo(sample, ADAPTER);
    const open = async (url: string, room: string) => connect(url, context, { query: { room } });
    const [lobby, games] = [await open(b.url, '/lobby'), await open(b.url, '/games')];
    const firstMessages = Promise.all([nextEvent(lobby, 'chat'), nextEvent(games, 'chat')]);
    for (const room of ['/lobby', '/games']) {
      const page = await browser.open(context, a.url + room);
      await page.getByLabel('Message').fill(`to ${room}`);
      await page.keyboard.press('Enter');
      await page.getByText(`to ${room}`).waitFor();
      await page.close();
    }
    expect(await firstMessages).toEqual(['to /lobby', 'to /games']);
    await a.app.kill('SIGINT');
    expect(await a.app.ended()).toBe(0);
  },
});
