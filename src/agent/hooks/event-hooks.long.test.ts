import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Agents } from '../../../test/agent/agents.ts';
import type { ControlClient } from '../control/control-client.ts';
import type { QueryNotice, QueryRequest } from '../../entries/client.ts';

const agents = new Agents();

async function ask(client: ControlClient, request: QueryRequest): Promise<QueryNotice[]> {
  const all: QueryNotice[] = [];
  for await (const notice of client.query(request)) all.push(notice);
  return all.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}

function nameOf(notice: QueryNotice): string {
  return notice.type === 'answer' ? notice.from : '~';
}

test('a query runs the commands of all agents and returns their output', async () => {
  const a = await agents.start({
    name: 'a',
    on: { up: 'echo "$HEARSAY_NAME for $HEARSAY_FROM"; cat' },
  });
  const on = { up: `printf '\\377\\376'`, bad: 'echo oops >&2; exit 3', flood: 'yes' };
  const b = await agents.start({ name: 'b', seeds: [a.address], tags: { role: 'x' }, on });
  await vi.waitUntil(() => a.agent.cluster.members.size === 2, 20_000);

  expect(await ask(a.client, { name: 'up', payload: 'hello' })).toMatchObject([
    { type: 'answer', from: 'a', value: 'a for a\nhello' },
    { type: 'answer', from: 'b', base64: '//4=' },
    { type: 'summary', asked: 2, answered: 2, why: 'complete' },
  ]);
  expect(await ask(a.client, { name: 'bad', payload: { any: 'json' } })).toMatchObject([
    { from: 'b', error: { why: 'failed', text: 'exit code 3: oops' } },
    { refused: { failed: 1, 'no-handler': 1 } },
  ]);
  expect(await ask(a.client, { name: 'flood', tags: { role: 'x' } })).toMatchObject([
    { from: 'b', error: { why: 'failed', text: 'killed: it wrote more than 65536 bytes' } },
    { asked: 1 },
  ]);
  expect(await ask(a.client, { name: 'info', names: ['b'] })).toMatchObject([
    { from: 'b', value: { name: 'b', members: 2, pid: process.pid } },
    { asked: 1, answered: 1 },
  ]);
  await expect(ask(a.client, { name: 'up', timeoutMs: 0 })).rejects.toMatchObject({
    code: 'BAD_OPTION',
  });
  expect(b.agent.info().handlers).toMatchObject({ done: 1, failed: 1, flooded: 1 });
});

test('a command that hangs is killed before the query times out', async () => {
  const on = { hang: 'sleep 600' };
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, warn: (text: string) => warnings.push(text), error() {} };
  const { agent, client } = await agents.start({ name: 'c', on, logger });
  const all = Array.from({ length: 17 }, async () =>
    ask(client, { name: 'hang', timeoutMs: 3000 }),
  );
  const texts = (await Promise.all(all)).flatMap(([notice]) =>
    notice?.type === 'answer' && notice.error !== undefined ? [notice.error.text] : [],
  );
  expect(texts.filter((text) => text.startsWith('killed: it took longer'))).toHaveLength(16);
  expect(texts.filter((text) => text.startsWith('16 commands are already running'))).toHaveLength(
    1,
  );
  expect(warnings.join()).toMatch(/query "hang" threw: CommandError: killed/);
  expect(agent.info().handlers).toMatchObject({ hung: 16, dropped: 1 });
});

test('member events run their command one after another', async () => {
  const file = join(agents.folder, 'members');
  const on = {
    'member-joined': `cat >> ${file}; echo "$HEARSAY_MEMBER $HEARSAY_EVENT" >> ${file}`,
  };
  const d = await agents.start({ name: 'd', on });
  await agents.start({ name: 'e', seeds: [d.address], tags: { role: 'x' } });
  await vi.waitUntil(() => d.agent.info().handlers.done === 1, 20_000);
  const [json = '', words] = readFileSync(file, 'utf8').split('\n');
  expect(JSON.parse(json)).toMatchObject({ type: 'member-joined', name: 'e', tags: { role: 'x' } });
  expect(words).toBe('e member-joined');
});

test("a member's leave hook waits for its join hook", async () => {
  const [file, gate] = [join(agents.folder, 'backends'), join(agents.folder, 'gate')];
  const on = {
    'member-joined': `until [ -e ${gate} ]; do sleep 0.05; done; echo add >> ${file}`,
    'member-left': `echo remove >> ${file}`,
  };
  const { agent, address } = await agents.start({ name: 'lb', on });
  const brief = await agents.start({ name: 'brief', seeds: [address] });
  await brief.agent.cluster.leave();
  await vi.waitUntil(() => agent.cluster.members.get('brief')?.status === 'left', 20_000);
  writeFileSync(gate, '');
  await vi.waitUntil(() => agent.info().handlers.done === 2, 20_000);
  expect(readFileSync(file, 'utf8')).toBe('add\nremove\n');
});

test('a hook that keeps hanging is killed each time, and warns once', async () => {
  const setTimer = setTimeout;
  vi.stubGlobal('setTimeout', (run: () => void, ms: number, ...args: []) =>
    setTimer(run, ms === 60_000 ? 50 : ms, ...args),
  );
  onTestFinished(() => void vi.unstubAllGlobals());
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, warn: (text: string) => warnings.push(text), error() {} };
  const on = { 'member-joined': 'sleep 600' };
  const { agent, address } = await agents.start({ name: 'hangs', on, logger });
  for (const name of ['x', 'y', 'z']) await agents.start({ name, seeds: [address] });
  await vi.waitUntil(() => agent.info().handlers.hung === 3, 20_000);
  expect(warnings.filter((text) => text.includes('member-joined'))).toEqual([
    expect.stringMatching(/longer than 60 s.*member x/),
  ]);
});

test('topic events run their command in order, and each text is a line', async () => {
  const file = join(agents.folder, 'events');
  const print = 'echo "$line $HEARSAY_TOPIC $HEARSAY_FROM"';
  const on = { 'event:deploy': `while read -r line; do ${print}; done >> ${file}` };
  const { agent } = await agents.start({ name: 'g', on });
  const deploys = agent.cluster.topic('deploy');
  for (const value of ['one', 'two\n', { three: 3 }]) await deploys.publish(value);
  await vi.waitUntil(() => agent.info().handlers.done === 3, 20_000);
  expect(readFileSync(file, 'utf8').split('\n').slice(0, 3)).toEqual([
    'one deploy g',
    'two deploy g',
    '{"three":3} deploy g',
  ]);
});

test.for([
  { bytes: 1, waiting: 256 },
  { bytes: 2 ** 20, waiting: 16 },
])('$waiting events of $bytes B wait for a command, and no more', async ({ bytes, waiting }) => {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, warn: (text: string) => warnings.push(text), error() {} };
  const { agent } = await agents.start({
    name: `h${bytes}`,
    on: { 'event:t': 'sleep 600' },
    logger,
  });
  const topic = agent.cluster.topic('t');
  for (let i = 0; i < waiting + 4; i++) await topic.publish(new Uint8Array(bytes));
  await vi.waitUntil(() => agent.info().handlers.dropped === 3, 20_000); // One runs.
  const text = 'more than 256 events or 16 MiB are queued for the event:t command: further events';
  expect(warnings).toEqual([`${text} are dropped until it catches up`]);
});

test('invalid handlers are rejected before the agent starts', async () => {
  await expect(agents.start({ name: 'f', on: { x: ' ' } })).rejects.toMatchObject({
    code: 'BAD_OPTION',
  });
  await expect(agents.start({ name: 'f', on: { info: 'x' } })).rejects.toMatchObject({
    code: 'HANDLER_TAKEN',
  });
  const start = async (event: string) => agents.start({ name: 'f', on: { [event]: 'x' } });
  await expect(start('member-fail')).rejects.toThrow(
    withCode('BAD_OPTION', /^on: .*member-fail: .*member-failed\? .* member-joined, .*-returned$/),
  );
  await expect(start('member-dead')).rejects.toThrow(
    withCode('BAD_OPTION', /^on: .*member-dead: [^?]*$/),
  );
  await expect(start('isolated')).rejects.toMatchObject({ code: 'BAD_OPTION' });
  await expect(agents.start({ name: 'f', on: { 'hearsay:x': 'x' } })).rejects.toMatchObject({
    code: 'BAD_OPTION',
  });
});

test('a reload adds and removes the batch hook, and a stop reports the pending batch', async () => {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, warn: (text: string) => warnings.push(text), error() {} };
  const options = { name: 'batches', bind: '127.0.0.1:0', logger };
  const { agent, address } = await agents.start(options);
  const file = join(agents.folder, 'batch');
  const on = { 'member-batch': `cat >> ${file}; sleep 600` };
  const leaveOnePending = async (name: string): Promise<void> => {
    writeFileSync(file, '');
    agent.reload({ ...options, on });
    const other = await agents.start({ name, seeds: [address] });
    await vi.waitUntil(() => readFileSync(file, 'utf8') !== '', 20_000);
    await other.agent.cluster.leave();
    await vi.waitUntil(() => agent.cluster.members.size === 1, 20_000);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ type: 'member-joined', name });
  };
  await leaveOnePending('x');
  agent.reload(options);
  expect(agent.info().handlers.dropped).toBe(1);
  await leaveOnePending('y');
  await agent.cluster.leave();
  await agent.ended();
  expect(agent.info().handlers.dropped).toBe(2);
  expect(warnings.filter((text) => text.includes('batch was dropped'))).toHaveLength(2);
});
