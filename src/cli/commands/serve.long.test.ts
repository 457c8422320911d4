import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { firstLine, Program } from '../../../test/support/program.ts';
import { freePorts, until } from '../../../test/systems/live/program-process.ts';

const program = new Program();

test('it starts before its seed and its server, and drains', async ({ onTestFinished }) => {
  const [seed, port] = await freePorts(2);
  const env = { HEARSAY_JOIN: `127.0.0.1:${seed}`, HEARSAY_CLUSTER: 'c' };
  const serve = program.spawn(['serve', 'count', `http://127.0.0.1:${port}/?secret`], { env });
  const exited = once(serve, 'exit');
  let log = '';
  serve.stderr.on('data', (text) => (log += text));
  await until('it looks for its seed', () => log.includes('does not answer'));
  const agent = program.spawn(['agent', '--json', '--bind', env.HEARSAY_JOIN, '--cluster', 'c']);
  const { socket } = JSON.parse(await firstLine(agent));
  await until('its check fails', () => log.includes('ECONNREFUSED'));

  const server = createServer((_, response) => {
    response.setHeader('content-type', 'application/x-ndjson').write('1\n');
    serve.kill('SIGTERM');
    setTimeout(() => response.end('2\n'), 500);
  }).listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  const call = program.spawn(['call', 'count', '--idle', '60', '--socket', socket]);
  expect((await call.stdout.toArray()).join('')).toBe('1\n2\n');
  expect(await exited).toEqual([0, null]);
  expect(log).not.toContain('secret');
});

test('it joins the cluster of its working directory, wherever it is installed', async () => {
  const options = { cwd: program.folder, env: { HEARSAY_ONE_MACHINE: '1' } };
  const serve = program.spawn(['serve', 'count', 'http://127.0.0.1:1/'], options);
  let log = '';
  serve.stderr.on('data', (text) => (log += text));
  await until('it serves', () => log.includes('ECONNREFUSED'));
  expect(program.run(['services'], options).out).toMatch(/count +FAILING/);
});

test("`call` prints a refusal's body, and a check sends the headers", async (context) => {
  const server = createServer(({ headers, method }, response) => {
    const status = headers.authorization !== 't' ? 401 : method === 'GET' ? 200 : 422;
    response.writeHead(status, { 'content-type': 'application/json' }).end('{"field":"n"}');
  });
  const [port] = await freePorts(1);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  context.onTestFinished(() => void server.close());
  const options = { cwd: program.folder, env: { HEARSAY_ONE_MACHINE: '1' } };
  const flags = ['--check', '/health', '--header', 'authorization: t'];
  const serve = program.spawn(['serve', 'sum', `http://127.0.0.1:${port}/`, ...flags], options);
  let log = '';
  serve.stderr.on('data', (text) => (log += text));
  await until('it serves', () => log.includes('serves "sum"'));
  const call = program.spawn(['call', 'sum', '--idle', '60'], options);
  expect((await call.stderr.toArray()).join('')).toMatch(/data: \{"field":"n"\}\n.*status 422\n$/);
});

test.for([
  [['localhost:8000'], 'url: expected one like http://'],
  [['http://127.0.0.1:1', '--check', '//127.0.0.2/health'], '--check: expected a path'],
  [['http://127.0.0.1:1', '--header', 'Bearer secret'], '--header: expected NAME: VALUE'],
] as const)('%j is refused before the join', ([args, text]) => {
  const { code, error } = program.run(['serve', 'count', ...args]);
  expect([code, error]).toEqual([2, expect.stringContaining(text)]);
  expect(error).not.toContain('secret');
});
