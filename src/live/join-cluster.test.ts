import { createServer } from 'node:net';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { FakeDns } from '../../test/live/discovery/fake-dns.ts';
import { joinForTest, names, untilKnown } from '../../test/live/join-for-test.ts';
import { silentAddress } from '../../test/support/silent-address.ts';
import { withCode } from '../../test/support/with-code.ts';
import { joinCluster } from './join-cluster.ts';
import type { ErrorCode } from '../core/errors.ts';
import type { JoinClusterOptions } from '../cluster/options/join-cluster-options.ts';

const bind = '127.0.0.1:0';
const join = async (options: JoinClusterOptions) => joinForTest({ bind, ...options });

test('three nodes know each other', async () => {
  const a = await join({ name: 'a' });
  const seeds = [a.self.address];
  const b = await join({ name: 'b', seeds, tags: { role: 'worker' } });
  const c = await join({ name: 'c', seeds: [b.self.address] });
  for (const one of [a, b, c]) await untilKnown(one, ['a', 'b', 'c']);
  expect(names(a.members.where({ role: 'worker' }))).toEqual(['b']);
  expect(new Set([a, b, c].map(({ checksum }) => checksum)).size).toBe(1);
});

test('a node can leave right after joining', async () => {
  const a = await join({ name: 'a' });
  await a.leave();
  expect(a.self.status).toBeDefined();
  expect(names(a.members.all())).toContain('a');
});

test('a node of another cluster is rejected', async () => {
  const a = await join({ name: 'a', cluster: 'red' });
  const joining = join({ name: 'b', cluster: 'blue', seeds: [a.self.address] });
  await expect(joining).rejects.toMatchObject({ code: 'WRONG_CLUSTER' });
  expect(names(a.members)).toEqual(['a']);
});

test('a node that is named after another spelling of a DNS name is told so', async () => {
  const a = await join({ name: 'a', cluster: 'localhost.example' });
  const seeds = [a.self.address.replace('127.0.0.1', 'localhost')];
  await expect(joinCluster({ seeds, bind })).rejects.toThrow(
    withCode('WRONG_CLUSTER', /cluster localhost: .*HEARSAY_CLUSTER/),
  );
});

test('joining fails after the timeout if no seed answers', async () => {
  const quiet = createSocket('udp4').bind(0, '127.0.0.1');
  await once(quiet, 'listening');
  const seeds = [`127.0.0.1:${quiet.address().port}`];
  const joining = join({ name: 'a', seeds, joinTimeoutMs: 300 });
  await expect(joining).rejects.toMatchObject({ code: 'JOIN_TIMEOUT' });
  quiet.close();
});

test('the error names a seed that cannot be resolved', async () => {
  const server = await FakeDns.open();
  const dns = [server.server];
  const seeds = ['unknown.internal', 'srv:_no._tcp.internal'];
  const joining = join({ name: 'a', seeds, dns, joinTimeoutMs: 300 });
  await expect(joining).rejects.toThrow(
    withCode(
      'JOIN_TIMEOUT',
      /unknown\.internal .*resolved \(ENOTFOUND\), srv:_no\._tcp\.internal /,
    ),
  );
  await server.close();
});

test('an AbortSignal cancels joining', async () => {
  const controller = new AbortController();
  const joining = join({
    name: 'a',
    seeds: [await silentAddress()],
    retry: true,
    signal: controller.signal,
  });
  controller.abort();
  await expect(joining).rejects.toMatchObject({ code: 'ABORTED' });
});

test('a port in use is reported for TCP and UDP, and all sockets are closed', async () => {
  const tcp = createServer().listen(0, '127.0.0.1');
  await once(tcp, 'listening');
  const { port } = tcp.address() as { port: number };
  const place = `127.0.0.1:${port}`;
  await expect(join({ name: 'a', bind: place })).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  await new Promise((resolve) => tcp.close(resolve));
  const a = await join({ name: 'a', bind: place });
  await expect(join({ name: 'b', bind: place })).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  expect(a.self.address).toBe(place);
});

test('the error names the wrong option', async () => {
  const refuses = async (options: object, code: ErrorCode, text: RegExp) =>
    expect(join(options as JoinClusterOptions)).rejects.toThrow(withCode(code, text));
  await refuses({ nmae: 'a' }, 'BAD_OPTION', /nmae/);
  await refuses({ name: '' }, 'BAD_OPTION', /^name: /);
  await refuses({ name: 'a', nmae: 'b' }, 'BAD_OPTION', /nmae/);
  await refuses({ name: 'a', bind: 'localhost:1' }, 'BAD_OPTION', /^bind: .*localhost:1/);
  await refuses({ name: 'a', bind: 21030 }, 'BAD_OPTION', /^bind: expected .*127\.0\.0\.1:7946/);
  await refuses(
    { name: 'a', tuning: 5 },
    'BAD_OPTION',
    /^tuning: expected an options object, not 5$/,
  );
  await refuses({ name: 'a', bind: '127.0.0.1:99999' }, 'BAD_OPTION', /^bind: /);
  await refuses({ name: 'a', seeds: ['x:y:z'] }, 'BAD_OPTION', /^seeds\.0: .*x:y:z/);
  await refuses({ name: 'a', preset: 'moon' }, 'BAD_OPTION', /^preset: /);
  await refuses({ name: 'a', tuning: { helpers: 'many' } }, 'BAD_OPTION', /^tuning\.helpers: /);
  await refuses({ name: 'a', tuning: { helper: 3 } }, 'BAD_OPTION', /tuning: .*helper/);
  await refuses({ name: 'a', tuning: { helpers: -1 } }, 'BAD_OPTION', /^helpers: /);
  await refuses({ name: 'a', tags: { load: 1 } }, 'BAD_OPTION', /^tags\.load: /);
  await refuses({ name: 'a', tags: { x: 'y'.repeat(2 ** 20) } }, 'TAGS_TOO_LARGE', /^tags: /);
  await refuses({ name: 'a', bind: '0.0.0.0:0' }, 'NOT_LOOPBACK', /^bind: .*insecure/);
  await refuses({ name: 'a', bind: '192.0.2.1:0', insecure: true }, 'ADDRESS_UNAVAILABLE', /192/);
  await refuses({ name: 'a', logger: {} }, 'BAD_OPTION', /^logger: /);
});

test('with `oneMachine`, `name` only names the process', async () => {
  const options = { oneMachine: true, cluster: 'named-on-one-machine' };
  const a = await joinCluster({ ...options, name: 'a' });
  const b = await joinCluster({ ...options, name: 'b' });
  expect([...b.members].map(({ name }) => name).sort()).toEqual(['a', 'b']);
  await Promise.all([a.leave(), b.leave()]);
});
