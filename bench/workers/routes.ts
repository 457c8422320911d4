/** Three ways from this process to the skills of `worker.py`, and to a model server. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { connect, createInbox } from '@nats-io/transport-node';
import { createParser } from 'eventsource-parser';
import { joinCluster } from '../../src/entries/hearsay.ts';
import {
  freePorts,
  startProcess,
  until,
  untilPrinted,
} from '../../test/systems/live/program-process.ts';
import type { RealProgram } from '../../test/systems/live/program-process.ts';
import { fullTitleOf, startServer, SYSTEMS } from '../load/systems/systems.ts';

export type StreamSkill = 'tokens' | 'model';
type Urls = Readonly<Record<'echo' | StreamSkill, string | undefined>>;

export interface Route {
  readonly title: string;
  /** Its processes, apart from the caller and the model server. */
  readonly programs: readonly RealProgram[];
  echo(payload: object): Promise<unknown>;
  stream(skill: StreamSkill, prompt: object, receive: (item: unknown) => void): Promise<void>;
}

/** Everything that it starts ends with `stack`. */
export async function openRoutes(stack: AsyncDisposableStack): Promise<Route[]> {
  const [port] = await freePorts(1);
  const server = await start(stack, 'running', 'python3', [WORKER, 'http', `${port}`]);
  const [echo, tokens] = ['echo', 'tokens'].map((path) => `http://127.0.0.1:${port}/${path}`);
  const urls = { echo, tokens, model: process.env.MODEL_URL };
  return [await hearsay(stack, server, urls), direct(server, urls), await nats(stack)];
}

async function hearsay(stack: AsyncDisposableStack, server: RealProgram, urls: Urls) {
  const secret = randomBytes(32).toString('base64');
  const cluster = await joinCluster({ name: 'caller', cluster: 'workers', secret, bind: ANY_PORT });
  stack.defer(async () => void (await cluster.leave()));
  const variables = {
    CLUSTER: 'workers',
    SECRET: secret,
    BIND: ANY_PORT,
    JOIN: cluster.self.address,
  };
  const settings = Object.entries(variables).map(([name, value]) => `HEARSAY_${name}=${value}`);
  const programs = [server];
  for (const [skill, url] of Object.entries(urls)) {
    if (url === undefined) continue;
    const command = [process.execPath, 'dist/cli/main.js', 'serve', skill, url, '--concurrency=64'];
    programs.push(await start(stack, 'serves', 'env', [...settings, ...command]));
    await until('the skill is listed', () => cluster.services.list(skill).length > 0);
  }
  return {
    title: '`hearsay serve`',
    programs,
    echo: (payload) => cluster.services.send('echo', payload),
    async stream(skill, prompt, receive) {
      for await (const item of cluster.services.stream(skill, prompt)) receive(item);
    },
  } satisfies Route;
}

/** With keep-alive, which is the default of `node:http`. */
function direct(server: RealProgram, urls: Urls): Route {
  const post = async (url: string, body: object): Promise<IncomingMessage> => {
    const options = { method: 'POST', headers: { 'content-type': 'application/json' } };
    const [response] = await once(request(url, options).end(JSON.stringify(body)), 'response');
    return response as IncomingMessage;
  };
  return {
    title: 'direct request',
    programs: [server],
    echo: async (payload) => json(await post(urls.echo!, payload)),
    async stream(skill, prompt, receive) {
      const parser = createParser({
        onEvent: ({ data }) => data === '[DONE]' || receive(JSON.parse(data)),
      });
      const response = await post(urls[skill]!, prompt);
      for await (const text of response.setEncoding('utf8')) parser.feed(text as string);
    },
  };
}

async function nats(stack: AsyncDisposableStack): Promise<Route> {
  const broker = stack.adopt(await startServer(SYSTEMS.nats.server!), (own) => own.kill());
  const service = await start(stack, 'ready', 'python3', [WORKER, 'nats', broker.address]);
  const connection = stack.adopt(await connect({ servers: broker.address }), (own) => own.close());
  return {
    title: fullTitleOf('nats'),
    programs: [broker, service],
    echo: async (payload) => (await connection.request('echo', JSON.stringify(payload))).json(),
    async stream(skill, prompt, receive) {
      const reply = createInbox();
      const inbox = connection.subscribe(reply, {
        callback: (_, item) => (item.data.length > 0 ? receive(item.json()) : inbox.unsubscribe()),
      });
      connection.publish(skill, JSON.stringify(prompt), { reply });
      await inbox.closed;
    },
  };
}

async function start(
  stack: AsyncDisposableStack,
  readyText: string,
  command: string,
  args: string[],
) {
  const program = stack.adopt(startProcess(command, args), (own) => own.kill());
  await untilPrinted(program, readyText);
  return program;
}

const WORKER = 'bench/workers/worker.py';
const ANY_PORT = '127.0.0.1:0';
