/** Samples that start a web server, and their clients. */
import { io, type Socket } from 'socket.io-client';
import type { TestContext } from 'vitest';
import type { AppProcess } from '../support/app-process.ts';
import { waitFor } from './evaluate.ts';
import type { Sample } from './samples.ts';

/** Moves each web server of a program to a free port of loopback, and prints its URL. */
export const ON_LOOPBACK = `import { Server as HttpServer } from 'node:http';
  const { listen: listenAsGiven } = HttpServer.prototype;
  HttpServer.prototype.listen = function (...args) {
    this.once('listening', () => console.log('serves http://127.0.0.1:' + this.address().port));
    return listenAsGiven.call(this, 0, '127.0.0.1', args.find((arg) => arg instanceof Function));
  };`;

export async function urlOf(app: AppProcess): Promise<string> {
  return (await app.line(/^serves (\S+)$/))[1]!;
}

type Options = Parameters<Sample['start']>[0];

export async function serve(sample: Sample, options: Options = {}) {
  const app = sample.start({ ...options, before: ON_LOOPBACK + (options.before ?? '') });
  return { app, url: await urlOf(app) };
}

/** Starts two servers, and waits until each has seen the adapter of the other. */
export async function serveTwo(sample: Sample, adapter: string, options: Options = {}) {
  const after = `${options.after ?? ''}
    ${waitFor(`cluster.everywhere.get('hearsay/${adapter}').length === 2`)}
    console.log('has met');`;
  const start = async () => serve(sample, { ...options, after });
  const servers = await Promise.all([start(), start()]);
  for (const { app } of servers) await app.line(/^has met$/);
  return servers;
}

export async function textOf(url: string, method = 'GET'): Promise<string> {
  return (await fetch(url, { method })).text();
}

/** Sends `count` requests at once to each URL, and returns how many the rate limit has admitted. */
export async function admitted(urls: string[], count: number, request: RequestInit = {}) {
  const all = urls.flatMap((url) => Array.from({ length: count }, async () => fetch(url, request)));
  return (await Promise.all(all)).filter(({ status }) => status !== 429).length;
}

export async function connect(url: string, context: TestContext, options = {}): Promise<Socket> {
  const socket = io(url, { transports: ['websocket'], forceNew: true, ...options });
  context.onTestFinished(() => void socket.close());
  await nextEvent(socket, 'connect');
  return socket;
}

export async function nextEvent(socket: Socket, name: string): Promise<unknown> {
  return new Promise((resolve) => socket.once(name, resolve));
}
