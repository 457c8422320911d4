import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, type TestContext } from 'vitest';
import { observeCluster } from '../../../src/systems/observe/observe-cluster.ts';
import type { ClusterObserver } from '../../../src/systems/observe/cluster-observer.ts';
import type { ObservedMember } from '../../../src/systems/observe/observed-member.ts';
import type { ObserveOptions } from '../../../src/systems/observe/observe-options.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { createCertificate } from './certificate.ts';
import { freePorts, runProgram, startProgram, until, type RealProgram } from './real-programs.ts';

const folder = temporaryFolder();

interface RedisNode {
  readonly address: string;
  readonly process: RealProgram;
  /** Starts it again after it was killed. */
  restart(): Promise<RealProgram>;
}

/** Starts nodes that do not know each other yet. */
async function startNodes(context: TestContext, count: number, config = ''): Promise<RedisNode[]> {
  skipWithout(context, 'redis-server');
  const ports = await freePorts(2 * count);
  const start = async (port: number, busPort: number): Promise<RedisNode> => {
    const dir = join(folder, `${port}`);
    mkdirSync(dir);
    const file = join(dir, 'redis.conf');
    const addresses = `bind 127.0.0.1\nport ${port}\ncluster-port ${busPort}\ndir ${dir}\n`;
    writeFileSync(file, addresses + CONFIG + config);
    const restart = async (): Promise<RealProgram> => {
      const program = startProgram('redis-server', [file]);
      await until(`Redis accepts connections at port ${port}`, () => {
        if (program.child.exitCode === null) return program.output().includes('Ready to accept');
        throw new Error(`Redis has ended, maybe because another process uses port ${port}`);
      });
      return program;
    };
    return { address: `127.0.0.1:${port}`, restart, process: await restart() };
  };
  return Promise.all(ports.slice(count).map(async (port, i) => start(port, ports[i]!)));
}

const CONFIG = `
cluster-enabled yes
cluster-node-timeout 300
repl-diskless-sync-delay 0
save ""
`;

async function observe(options: Omit<ObserveOptions, 'system'>): Promise<ClusterObserver> {
  const observer = await observeCluster({ system: 'redis-cluster', intervalMs: 100, ...options });
  onTestFinished(() => observer.close());
  return observer;
}

/** Returns the error of an attempt to observe. */
async function errorOf(options: Omit<ObserveOptions, 'system'>): Promise<string> {
  return observe(options).then(() => 'none', String);
}

test('each member is listed, and a failover is followed', async (context) => {
  const nodes = await startNodes(context, 6);
  const addresses = nodes.map(({ address }) => address);
  const create = ['--cluster', 'create', ...addresses, '--cluster-replicas', '1', '--cluster-yes'];
  await runProgram('redis-cli', create);
  const observer = await observe({ nodes: addresses[0]! });
  const memberAt = (address: string): ObservedMember =>
    observer.members.find((member) => member.address === address)!;
  const withRole = (role: string): ObservedMember[] =>
    observer.members.filter(({ tags }) => tags['role'] === role);

  await until('three masters have a replica', () => withRole('replica').length === 3);
  expect(new Set(observer.members.map(({ address }) => address))).toEqual(new Set(addresses));
  const slots = withRole('master').map(({ tags }) => tags['slots']);
  expect(new Set(slots)).toEqual(new Set(['0-5460', '5461-10922', '10923-16383']));
  const names = observer.members.map(({ name }) => name);
  for (const { status, views = {} } of observer.members) {
    expect(status).toBe('alive');
    expect(Object.keys(views)).toEqual(names);
  }

  const killed = nodes[1]!;
  const before = memberAt(killed.address);
  const replica = withRole('replica').find(({ tags }) => tags['master'] === before.name)!;
  const [, port = ''] = replica.address.split(':');
  await until('the replica has its data, so that it can become a master', async () => {
    const info = await runProgram('redis-cli', ['-p', port, 'info', 'replication']);
    return info.includes('master_link_status:up');
  });
  const events: string[] = [];
  observer.on('member-failed', ({ member }) => events.push(`${member.address} failed`));
  observer.on('member-rejoined', ({ member }) => events.push(`${member.address} rejoined`));
  await killed.process.kill();
  await until('the replica has the slots of its master', () => {
    const { tags } = memberAt(replica.address);
    return tags['role'] === 'master' && tags['slots'] === before.tags['slots'];
  });
  expect(events).toEqual([`${killed.address} failed`]);
  await killed.restart();
  await until('the former master is a replica', () => {
    const { status, tags } = memberAt(killed.address);
    return status === 'alive' && tags['master'] === replica.name;
  });
  expect(events).toEqual([`${killed.address} failed`, `${killed.address} rejoined`]);
});

test('users, passwords and their rights are checked', async (context) => {
  const config = 'requirepass secret-1\nuser eve on >secret-2 +get\n';
  const nodes = (await startNodes(context, 1, config)).map(({ address }) => address);
  expect(await errorOf({ nodes })).toContain('needs a password');
  const wrong = await errorOf({ nodes, password: 'secret-2' });
  expect(wrong).toMatch(/rejected this `username` or `password`$/);
  const withoutRight = { username: 'eve', password: 'secret-2' };
  expect(await errorOf({ nodes, ...withoutRight })).toContain('+cluster|nodes');
  const { members } = await observe({ nodes, username: 'default', password: 'secret-1' });
  expect(members).toMatchObject([{ address: nodes[0], status: 'alive' }]);
});

test('TLS needs the authority and a certificate', async (context) => {
  skipWithout(context, 'openssl');
  const { certFile, keyFile, cert, key } = await createCertificate(folder);
  const [port] = await freePorts(1);
  const config = `tls-port ${port}\ntls-cluster yes\ntls-cert-file ${certFile}
tls-key-file ${keyFile}\ntls-ca-cert-file ${certFile}\n`;
  const [node] = await startNodes(context, 1, config);
  const nodes = `127.0.0.1:${port}`;
  const tls = { ca: cert, cert, key };
  expect(await errorOf({ nodes })).toContain('without TLS?');
  const withoutTls = { nodes: node!.address, timeoutMs: 100 };
  expect(await errorOf({ ...withoutTls, tls })).toContain('leave out `tls`');
  expect(await errorOf({ nodes, tls: true })).toContain('`tls.ca`');
  expect(await errorOf({ nodes, tls: { ca: cert } })).toContain('pass a certificate');
  const otherName = { ...tls, servername: 'other' };
  expect(await errorOf({ nodes, tls: otherName })).toContain('was issued for IP Address:127.0.0.1');
  const { members } = await observe({ nodes, tls });
  expect(members).toMatchObject([{ address: nodes, status: 'alive' }]);
});
