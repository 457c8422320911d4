import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import type { UsageError } from '../../core/index.ts';
import { isUnattended } from './container.ts';
import {
  planDiscovery,
  usesDiscovery,
  type Plan,
  type Surroundings,
  type Variables,
} from './plan.ts';

function plan(variables: Variables, options: Surroundings['options'] = {}): Plan {
  return planDiscovery({ variables, options, isContainer: false });
}

const KUBERNETES = { KUBERNETES_SERVICE_HOST: '10.96.0.1' };
const AZURE = { ...KUBERNETES, CONTAINER_APP_REPLICA_NAME: 'shop--a1' };

test.each([
  [{ HEARSAY_JOIN: ' a, b:5 ' }, { seeds: ['a', 'b:5'], family: undefined }],
  [{ ...KUBERNETES, HEARSAY_JOIN: 'peers' }, { seeds: ['peers'] }],
  [{ DYNO: 'web.1', HEARSAY_JOIN: 'shop.web' }, { seeds: ['shop.web'] }],
  [
    { FLY_APP_NAME: 'shop', FLY_PRIVATE_IP: 'fdaa::2' },
    { seeds: ['shop.internal'], family: 6, ip: 'fdaa::2' },
  ],
  [
    { FLY_APP_NAME: 'shop', FLY_PRIVATE_IP: 'fdaa::2', HEARSAY_JOIN: 'web.process.shop.internal' },
    { seeds: ['web.process.shop.internal'], family: 6, ip: 'fdaa::2' },
  ],
  [
    { RAILWAY_REPLICA_ID: '1', RAILWAY_PRIVATE_DOMAIN: 'shop.railway.internal' },
    { seeds: ['shop.railway.internal'], family: 6 },
  ],
  [
    { ...KUBERNETES, RENDER_SERVICE_TYPE: 'web', RENDER_DISCOVERY_SERVICE: 'shop-discovery' },
    { seeds: ['shop-discovery'] },
  ],
  [
    { DYNO: 'web.1', HEROKU_DNS_FORMATION_NAME: 'web.shop', HEROKU_PRIVATE_IP: '10.0.0.2' },
    { seeds: ['web.shop'], ip: '10.0.0.2' },
  ],
])('%j leads to a name', (variables, expected) => {
  expect(plan(variables)).toMatchObject({ type: 'network', ...expected });
});

test.each([
  ['NO_DISCOVERY', KUBERNETES],
  ['NO_DISCOVERY', { ...KUBERNETES, HEARSAY_JOIN: ' ', HEARSAY_ONE_MACHINE: '0' }],
  ['NO_DISCOVERY', { ...KUBERNETES, K_SERVICE: 'shop' }],
  ['NO_DISCOVERY', { ECS_CONTAINER_METADATA_URI_V4: 'set' }],
  ['NO_DISCOVERY', { NOMAD_ALLOC_ID: '1' }],
  ['NO_DISCOVERY', { RAILWAY_REPLICA_ID: '1' }],
  ['NO_DISCOVERY', { CLOUD_RUN_WORKER_POOL: 'shop' }],
  ['NO_DISCOVERY', { DYNO: 'web.1', DOKKU_APP_TYPE: 'dockerfile' }],
  ['NO_PEER_NETWORK', { DYNO: 'web.1' }],
  ['NO_PEER_NETWORK', AZURE],
  ['NO_PEER_NETWORK', { ...KUBERNETES, CONTAINER_APP_JOB_EXECUTION_NAME: 'report-1' }],
  ['NO_PEER_NETWORK', { K_SERVICE: 'shop' }],
  ['NO_PEER_NETWORK', { CLOUD_RUN_JOB: 'shop' }],
  ['NO_PEER_NETWORK', { VERCEL: '1', VERCEL_ENV: 'preview' }],
  ['NO_PEER_NETWORK', { VERCEL_REGION: 'fra1' }],
  ['NO_PEER_NETWORK', { AWS_LAMBDA_FUNCTION_NAME: 'shop' }],
  ['NO_PEER_NETWORK', { RENDER_SERVICE_TYPE: 'worker', RENDER_DISCOVERY_SERVICE: 'a-discovery' }],
] as const)('%s for %j, unless one machine is intended', (code, variables) => {
  expect(() => plan(variables)).toThrow(withCode(code, 'HEARSAY_ONE_MACHINE'));
  expect(plan(variables, { oneMachine: true }).type).toBe('one-machine');
  expect(plan({ ...variables, HEARSAY_ONE_MACHINE: 'yes' }).type).toBe('one-machine');
});

test.each([
  { FLY_APP_NAME: 'shop' },
  { RAILWAY_PRIVATE_DOMAIN: 'shop.railway.internal' },
  { VERCEL: '1', VERCEL_ENV: 'development' },
  { VERCEL: '1', VERCEL_REGION: 'dev1' },
  { HEARSAY_SECRET: 'set', KUBERNETES_SERVICE_HOST: '' },
])('%j is the machine of a developer', (variables) => {
  expect(plan(variables)).toEqual({ type: 'one-machine', why: expect.any(String) });
});

test('a container refuses locks, unless one machine is intended', () => {
  const inContainer = (variables: Variables): Plan =>
    planDiscovery({ variables, options: {}, isContainer: true });
  const locksRefusal = expect.stringContaining('HEARSAY_JOIN');
  expect(inContainer({})).toMatchObject({ type: 'one-machine', locksRefusal });
  expect(inContainer({ HEARSAY_ONE_MACHINE: '1' })).not.toHaveProperty('locksRefusal');
});

test('an unattended container refuses to start, unless it is told how to find the others', () => {
  const unattended = (variables: Variables, isContainer = true): Plan =>
    planDiscovery({ variables, options: {}, isContainer, isUnattended: () => true });
  expect(() => unattended({})).toThrow(withCode('NO_DISCOVERY', 'HEARSAY_ONE_MACHINE=1'));
  expect(unattended({ HEARSAY_ONE_MACHINE: '1' }).type).toBe('one-machine');
  expect(unattended({ HEARSAY_JOIN: 'peers' }).type).toBe('network');
  expect(unattended({}, false).type).toBe('one-machine');
});

const PRODUCTION = { NODE_ENV: 'production', CI: 'true' };
const ALLOWED = { ...PRODUCTION, HEARSAY_ONE_MACHINE: '1' };
const FLY = { FLY_APP_NAME: 'shop', FLY_MACHINE_ID: '1' };

test.for([
  ['a server', false, PRODUCTION, 'one-machine', 'one-machine'],
  ['a container in CI', true, { CI: 'true' }, 'one-machine', 'one-machine'],
  ['a container in production', true, PRODUCTION, 'NO_DISCOVERY', 'one-machine'],
  ['the only container', true, ALLOWED, 'one-machine', 'one-machine'],
  ['a pod in CI', true, { ...KUBERNETES, CI: 'true' }, 'NO_DISCOVERY', 'one-machine'],
  ['a pod in a test', true, { ...KUBERNETES, NODE_ENV: 'test' }, 'NO_DISCOVERY', 'one-machine'],
  ['a pod in production', true, { ...KUBERNETES, ...PRODUCTION }, 'NO_DISCOVERY', 'NO_DISCOVERY'],
  ['the only pod', true, { ...KUBERNETES, ...ALLOWED }, 'one-machine', 'one-machine'],
  ['Fly.io', false, { ...FLY, ...PRODUCTION }, 'network', 'NO_DISCOVERY'],
  ['Cloud Run', true, { K_SERVICE: 'shop', ...PRODUCTION }, 'NO_PEER_NETWORK', 'NO_DISCOVERY'],
] as const)('%s, without and with `oneMachine`', ([, isContainer, variables, ...expected]) => {
  const surroundings = { variables, isContainer, isUnattended: () => isUnattended(variables) };
  const outcome = (options: Surroundings['options']): string => {
    try {
      return planDiscovery({ ...surroundings, options }).type;
    } catch (error) {
      return (error as UsageError).code;
    }
  };
  expect([outcome({}), outcome({ oneMachine: true })]).toEqual(expected);
});

test.for([
  [{}, {}, false],
  [{}, { HEARSAY_CLUSTER: 'shop', KUBERNETES_SERVICE_HOST: 'x' }, false],
  [{ oneMachine: true }, {}, true],
  [{}, { HEARSAY_ONE_MACHINE: '1' }, true],
  [{ oneMachine: false }, { HEARSAY_ONE_MACHINE: '1' }, false],
  [{}, { HEARSAY_JOIN: 'peers' }, true],
  [{ seeds: [] }, { HEARSAY_JOIN: 'peers' }, false],
  [{}, { HEARSAY_REFEREE: 'kubernetes:shop' }, true],
  [{ seeds: ['a'] }, { HEARSAY_JOIN: 'peers' }, false],
  [{ seeds: () => [] }, { HEARSAY_ONE_MACHINE: '1' }, false],
  [{ seeds: [] }, { HEARSAY_ONE_MACHINE: '1' }, false],
  [{}, { HEARSAY_JOIN: 'peers', HEARSAY_AGENT_PID: '7' }, false],
] as const)('a named node with %o and %o uses discovery: %s', ([options, variables, expected]) => {
  expect(usesDiscovery({ name: 'a', ...options }, variables)).toBe(expected);
});

test('seeds do not help where processes cannot reach each other, but an own network does', () => {
  const cloudRun = { K_SERVICE: 'shop', HEARSAY_JOIN: 'peers' };
  expect(() => plan(cloudRun)).toThrow(withCode('NO_PEER_NETWORK'));
  expect(() => plan(cloudRun, { seeds: () => [] })).toThrow(withCode('NO_PEER_NETWORK'));
  expect(plan(cloudRun, { advertise: '100.64.0.2' }).type).toBe('network');
  expect(plan({ ...cloudRun, HEARSAY_ADVERTISE: '100.64.0.2' }).type).toBe('network');
});

test('seeds from a database are refused on Heroku, but not on Dokku and Azure', () => {
  const options = { seeds: () => [] };
  expect(() => plan({ DYNO: 'web.1' }, options)).toThrow(withCode('NO_PEER_NETWORK', 'Dokku'));
  expect(plan({ DYNO: 'web.1', DOKKU_APP_RESTORE: '1' }, options).type).toBe('network');
  expect(plan(AZURE, options).type).toBe('network');
});

test('HEARSAY_REFEREE finds the replicas, unless there are seeds', () => {
  const variables = { ...KUBERNETES, HEARSAY_REFEREE: 'kubernetes:web' };
  expect(() => plan(KUBERNETES)).toThrow(withCode('NO_DISCOVERY', 'HEARSAY_REFEREE'));
  expect(plan(variables)).toMatchObject({ type: 'network', seeds: [] });
  expect(plan({ ...variables, HEARSAY_JOIN: 'peers' })).toMatchObject({ seeds: ['peers'] });
  const contradiction = withCode('BAD_OPTION', 'HEARSAY_REFEREE');
  expect(() => plan({ ...variables, HEARSAY_ONE_MACHINE: '1' })).toThrow(contradiction);
});

test('options win over variables, and contradictions are refused', () => {
  const seeds = ['10.0.0.4'];
  const variables = { ...KUBERNETES, HEARSAY_JOIN: 'peers', HEARSAY_ONE_MACHINE: '1' };
  expect(plan(variables, { seeds })).toMatchObject({ type: 'network', seeds });
  expect(plan(variables, { oneMachine: false }).type).toBe('network');
  expect(() => plan(variables)).toThrow(withCode('BAD_OPTION', 'HEARSAY_JOIN'));
  expect(() => plan({}, { oneMachine: true, seeds })).toThrow(withCode('BAD_OPTION', 'seeds'));
  expect(() => plan({ HEARSAY_ONE_MACHINE: 'maybe' })).toThrow(withCode('BAD_OPTION', 'maybe'));
});
