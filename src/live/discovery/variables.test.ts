import { expect, onTestFinished, test, vi } from 'vitest';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { SILENT } from '../../core/logger.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { joinCluster } from '../join-cluster.ts';
import { settingVariables, whyUnused, type NodeKind, type Unused } from './variables.ts';

type Row = readonly [string, NodeKind, DiscoveryOptions, string?];

function reasonOf([setting, kind, options]: Row): Unused | undefined {
  const [name = '', value] = setting.split('=');
  return whyUnused(name, { [name]: value }, options, kind);
}

test.for<Row>([
  ['HEARSAY_SEEDS=a', 'one-machine', {}, 'HEARSAY_JOIN'],
  ['HEARSAY_PEER=a', 'one-machine', {}, 'HEARSAY_JOIN'],
  ['HEARSAY_JION=a', 'named', {}, '`seeds`'],
  ['HEARSAY_ONEMACHINE=1', 'one-machine', {}, 'HEARSAY_ONE_MACHINE'],
  ['HEARSAY_DATADIR=/d', 'network', {}, '`dataDir`'],
  ['HEARSAY_TLS_CERT=/c', 'network', {}, '`tls`'],
  ['HEARSAY_SECRET=k', 'one-machine', {}, 'HEARSAY_JOIN'],
  ['HEARSAY_BIND=0.0.0.0:1', 'one-machine', { oneMachine: true }, 'HEARSAY_JOIN'],
  ['HEARSAY_SECRET=k', 'named', { seeds: ['a'] }, '`secret`'],
])('%s fails the start of a %s node with %o', (row) => {
  expect(reasonOf(row)).toEqual({ why: expect.stringContaining(row[3]!), isError: true });
});

test.for<Row>([
  ['HEARSAY_WHATEVER=x', 'network', {}, 'no such variable'],
  ['HEARSAY_SOCKETS=x', 'network', {}, 'HEARSAY_SOCKET'],
  ['HEARSAY_SECRET=k', 'one-machine', { oneMachine: true }, 'HEARSAY_JOIN'],
  ['HEARSAY_JOIN=a,b', 'network', { seeds: ['a', 'c'] }, '`seeds` option takes precedence'],
  ['HEARSAY_JOIN=a', 'network', { seeds: () => [] }, '`seeds` option takes precedence'],
  ['HEARSAY_SEEDS=a', 'network', { seeds: () => [] }, '`seeds` option takes precedence'],
  ['HEARSAY_SECRET=k', 'network', { secretFile: '/f' }, '`secretFile` option takes precedence'],
  [
    'HEARSAY_CLUSTER=staging',
    'one-machine',
    { cluster: 'shop' },
    '`cluster` option takes precedence',
  ],
])('%s only causes a warning on a %s node with %o', (row) => {
  expect(reasonOf(row)).toEqual({ why: expect.stringContaining(row[3]!), isError: false });
});

test.for<Row>([
  ['HEARSAY_CLUSTER=shop', 'one-machine', {}],
  ['HEARSAY_SECRET=k', 'network', {}],
  ['HEARSAY_INSECURE=0', 'network', {}],
  ['HEARSAY_JOIN=a', 'network', { seeds: [] }],
  ['HEARSAY_JOIN=a, b', 'named', { seeds: ['a:7946', 'b:7946'] }],
  ['HEARSAY_SEEDS=a', 'network', { seeds: ['a'] }],
  ['HEARSAY_TAGS=role=db', 'network', { tags: { role: 'db' } }],
  ['HEARSAY_WHATEVER=blue', 'network', { cluster: 'shop-blue' }],
])('%s is used by a %s node with %o', (row) => {
  expect(reasonOf(row)).toBeUndefined();
});

test('variables of commands, of our own tools and of Kubernetes are no mistake', () => {
  const names = ['HEARSAY_SOCKET', 'HEARSAY_LOCK_TOKEN', 'HEARSAY_SERVICE_HOST', 'PATH'];
  const variables = Object.fromEntries([...names, 'hearsay_join'].map((name) => [name, 'x']));
  expect(settingVariables({ ...variables, HEARSAY_TAGS: ' ' })).toEqual(['hearsay_join']);
  const inherited = { HEARSAY_DATA_DIR: '/d', HEARSAY_AGENT_PID: '7' };
  expect(whyUnused('HEARSAY_DATA_DIR', inherited, {}, 'named')).toBeUndefined();
});

test('a misspelled variable fails each join, and its value is never shown', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('HEARSAY_SECERT', 'hidden');
  for (let attempt = 0; attempt < 2; attempt++) {
    const error = await joinCluster({ oneMachine: true }).catch((thrown) => thrown);
    expect(error).toEqual(withCode('BAD_OPTION', 'HEARSAY_SECERT'));
    expect(error.message).not.toContain('hidden');
  }
});

test('joinCluster warns once, and not of a variable that another node uses', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('HEARSAY_CLUSTER', 'variables');
  vi.stubEnv('HEARSAY_WHATEVER', 'hidden');
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  for (const options of [{ oneMachine: true }, { name: 'a', bind: '127.0.0.1:0' }]) {
    await (await joinCluster({ ...options, logger })).leave();
  }
  expect(warnings.filter((text) => text.includes('HEARSAY_'))).toEqual([
    expect.stringContaining('HEARSAY_WHATEVER'),
  ]);
});
