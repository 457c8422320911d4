/** Each cell of the table of roles: the local call, the routes of an agent, and the receiver. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Server } from 'socket.io';
import { expect, test } from 'vitest';
import { reloadCertificates, type Cluster } from '../../../src/entries/hearsay.ts';
import { createStore } from '../../../src/entries/rate-limit.ts';
import { createAdapter } from '../../../src/entries/socket.io.ts';
import { drawPrivateKey } from '../../../src/live/identity/key-files.ts';
import { RIGHTS, type Right } from '../../../src/membership/trust/rights.ts';
import { Agents } from '../../agent/agents.ts';
import { listAllNodes } from '../../support/list-all-nodes.ts';
import { withCode } from '../../support/with-code.ts';
import { AUTHORITY, certifier, listed } from './certifier.ts';
import { eventually, Nodes } from './nodes.ts';

const [nodes, agents] = [new Nodes(), new Agents()];
const certified = certifier(nodes);
const KEYS = { a: drawPrivateKey(), b: drawPrivateKey(), c: drawPrivateKey() };
const ROLES = `roles:
  blank: {}
  closed: { send: [], query: [], jobs: [], rings: [], adapters: }
  exact: { publish: x, write: x, send: x, query: x, jobs: x, rings: x, adapters: x }
  other: { publish: y*, write: y*, send: y*, query: y*, jobs: y*, rings: y*, adapters: y* }
`;
const ALLOWED = {
  admin: 'publish write evict send query jobs rings adapters',
  member: 'publish write send query jobs rings adapters',
  reader: 'send query',
  blank: 'send query jobs rings adapters',
  closed: '',
  exact: 'publish write send query jobs rings adapters',
  other: '',
};

function trustText(roles: Readonly<Record<string, string>>): string {
  const members = Object.entries(KEYS).map(
    ([name, key]) => `- { name: ${name}, key: ${listed(key)}, role: ${roles[name] ?? 'admin'} }\n`,
  );
  return `${ROLES}members:\n${members.join('')}`;
}

interface Effect {
  readonly cause: (from: Cluster) => unknown;
  readonly isSeen: (from: string) => boolean;
}

/** The ways to each effect at the node `a`. */
function effectsAt(a: Cluster): Record<Right, Effect> {
  const seen = new Set<string>();
  const note = (right: Right, from: unknown): void => void seen.add(`${right} ${String(from)}`);
  const noted = (right: Right, cause: Effect['cause']): Effect => ({
    cause,
    isSeen: (from) => seen.has(`${right} ${from}`),
  });
  const victimOf = (from: string): string => (from === 'b' ? 'c' : 'b');
  a.topic('x').on(({ value }) => note('publish', value));
  a.on('map-changed', ({ value }) => note('write', value));
  a.receive('x', ({ from }) => note('send', from));
  a.receive('hearsay/x', ({ from }) => note('adapters', from));
  a.answer('x', ({ from }) => note('query', from));
  return {
    publish: noted('publish', (from) => from.topic('x').publish(from.name)),
    write: noted('write', (from) => from.map.set('x', from.name)),
    send: noted('send', (from) => from.send('a', 'x')),
    query: noted('query', (from) => from.query('x', 1, { names: ['a'] }).result),
    jobs: noted('jobs', (from) =>
      from.runOnce('x', { due: Date.now(), voters: ['a'] }, () => note('jobs', from.name)),
    ),
    adapters: {
      cause(from) {
        from.state.set('hearsay/x', 1);
        return from.send('a', 'hearsay/x');
      },
      isSeen: (from) => seen.has(`adapters ${from}`) || a.stateOf(from).has('hearsay/x'),
    },
    rings: {
      cause: () => {},
      isSeen: (from) => a.ring('x').members.some(({ name }) => name === from),
    },
    evict: {
      cause: (from) => from.evict(victimOf(from.name)),
      isSeen: (from) => a.members.get(victimOf(from))?.status === 'evicted',
    },
  };
}

const BODIES: Readonly<Record<string, string>> = {
  'POST /v1/topics/{topic}': '{"value":"b"}',
  'PUT /v1/map/{key}': '"b"',
  'PUT /v1/state/{key}': '1',
  'POST /v1/evict': '{"name":"c"}',
  'POST /v1/query': '{"name":"x","names":["a"]}',
};

async function statusOf(url: string, route: string, right: Right): Promise<number> {
  const name = right === 'adapters' ? 'hearsay%2Fx' : 'x';
  const [method = '', path = ''] = route.replace(/\{\w+\}/, name).split(' ');
  const query = route.includes('calls') ? '?timeout=1ms' : '';
  const response = await fetch(url + path + query, { method, body: BODIES[route] ?? null });
  await (route.includes('locks') ? response.body?.cancel() : response.text());
  return response.status;
}

test.each(Object.entries(ALLOWED))('the role %s has the rights "%s"', async (role, allowed) => {
  listAllNodes();
  const trust = nodes.file(trustText({ b: role, c: role }));
  const a = await nodes.join('a', { identity: { key: KEYS.a, trust } });
  const options = { name: 'b', http: '0', seeds: [a.self.address], leaveTimeoutMs: 0 };
  const { agent } = await agents.start({ ...options, identity: { key: KEYS.b, trust } });
  // By its own trust file, `c` is an admin. So only the receiver can stop it.
  const c = await nodes.join('c', { identity: { key: KEYS.c, trust: trustText({}) } });
  await eventually(() => expect([agent.cluster.members.size, c.members.size]).toEqual([3, 3]));
  const effects = Object.entries(effectsAt(a)) as [Right, Effect][];
  const isAllowed = (right: Right): boolean => allowed.split(' ').includes(right);
  const refusals = (): number => a.load.turnedAway['identity-role'] ?? 0;
  for (const [right, { cause, isSeen }] of effects) {
    const call = async (from: Cluster): Promise<unknown> => cause(from);
    if (isAllowed(right)) {
      await call(agent.cluster);
      await eventually(() => expect([right, isSeen('b')]).toEqual([right, true]));
    } else if (right !== 'rings') {
      await expect(call(agent.cluster)).rejects.toThrow(withCode('NOT_PERMITTED', right));
      const before = refusals();
      call(c).catch(() => {});
      await eventually(() => expect([right, refusals() > before]).toEqual([right, true]));
    }
    for (const route of RIGHTS[right].routes) {
      const isForbidden = (await statusOf(agent.url!, route, right)) === 403;
      expect([route, isForbidden]).toEqual([route, !isAllowed(right)]);
    }
  }
  const leaks = effects.filter(
    ([right, { isSeen }]) => !isAllowed(right) && (isSeen('b') || isSeen('c')),
  );
  expect(leaks.map(([right]) => right)).toEqual([]);
  const owners = agent.cluster.ring('x').members.map(({ name }) => name);
  expect(owners.includes('b')).toBe(isAllowed('rings'));
});

test.each(Object.entries(ALLOWED))('the right `jobs` of %s covers locks', async (role, allowed) => {
  listAllNodes();
  const trust = trustText({ b: role, c: role });
  const a = await nodes.join('a', { identity: { key: KEYS.a, trust } });
  const b = await nodes.join('b', { identity: { key: KEYS.b, trust } });
  await a.lock('first', () => {}); // `b` is listed, and does not block the founding.
  // By its own trust file, `c` is an admin. So only the others can stop it.
  const c = await nodes.join('c', { identity: { key: KEYS.c, trust: trustText({}) } });
  const take = async (from: Cluster) => from.lock('x', () => from.name);
  const mayVote = ['admin', 'member', 'blank'].includes(role);
  if (allowed.includes('jobs')) {
    expect([await take(b), await take(c)]).toEqual(['b', 'c']);
  } else {
    await expect(take(b)).rejects.toThrow(withCode('NOT_PERMITTED', 'jobs'));
    expect(() => b.singleton('x', () => {})).toThrow(withCode('NOT_PERMITTED', 'jobs'));
    const refusals = (): number => a.load.turnedAway['identity-role'] ?? 0;
    const before = refusals();
    take(c).catch(() => {});
    await eventually(() => expect(refusals()).toBeGreaterThan(before + 1));
    expect([await b.locks(), c.lockStatus.waiting]).toEqual([[], 1]);
  }
  // A leader that leaves passes its seat on, if another member may vote.
  await a.leave();
  const hasSeat = (): boolean => b.lockStatus.voters.some((name) => ['b', 'c'].includes(name));
  await eventually(() => expect(hasSeat()).toBe(mayVote));
});

test('a reader cannot start an adapter, and learns if a receiver refuses its message', async () => {
  const trust = trustText({ b: 'reader', c: 'reader' });
  const a = await nodes.join('a', { identity: { key: KEYS.a, trust } });
  const b = await nodes.join('b', { identity: { key: KEYS.b, trust } });
  const c = await nodes.join('c', { identity: { key: KEYS.c, trust: trustText({}) } });
  const refusal = withCode('NOT_PERMITTED', 'hearsay/');
  expect(() => new Server({ adapter: createAdapter(b) })).toThrow(refusal);
  expect(() => createStore(b)).toThrow(refusal);
  expect(() => b.notify('a', 'hearsay/x')).toThrow(refusal);
  a.receive('hearsay/x', () => 'ran');
  await expect(c.send('a', 'hearsay/x')).rejects.toThrow(refusal);
});

test('a ring follows a renewed certificate and a changed allow list', async () => {
  const role = { publish: [], write: ['x'], evict: false };
  const [own, other] = [certified('a'), certified('b', { role })];
  const [a, b] = [await nodes.join('a', own), await nodes.join('b', other)];
  const ring = a.ring('x');
  const moves: string[] = [];
  ring.on('moved', ({ members }) => moves.push(members.map(({ name }) => name).join()));
  const { key } = other.identity;
  const renewed = certified('b', { role: { ...role, rings: ['y'] } }, AUTHORITY, key);
  writeFileSync(other.identity.cert, readFileSync(renewed.identity.cert, 'utf8'));
  reloadCertificates(b);
  await eventually(() => expect(moves).toEqual(['a']));
  expect(b.identity?.role).toEqual({ ...role, rings: ['y'] });
  const allowList = `members:\n- { name: b, key: ${listed(key)} }\n`;
  writeFileSync(own.identity.trust, readFileSync(own.identity.trust, 'utf8') + allowList);
  reloadCertificates(a);
  await eventually(() => expect(moves).toEqual(['a', 'a,b']));
});

test.each([
  ['is a reader', '', []],
  ['keeps its rights if the trust file has such a role', 'roles: { worker: {} }', undefined],
])('a certificate without any field %s', async (_, roles, jobs) => {
  const { identity } = certified('a', { role: { publish: [], write: [], evict: false } });
  const trust = readFileSync(identity.trust, 'utf8') + roles;
  const a = await nodes.join('a', { identity: { ...identity, trust } });
  expect(a.identity?.role.jobs).toEqual(jobs);
});

test('the voters of a node without the right `jobs` stop no job', async () => {
  const trust = trustText({ c: 'reader' });
  const c = await nodes.join('c', { identity: { key: KEYS.c, trust: trustText({}) } });
  expect(await c.runOnce('x', { due: Date.now(), voters: ['c'] }, () => {})).toBe('ran');
  const a = await nodes.join('a', { identity: { key: KEYS.a, trust } });
  expect(await a.runOnce('x', { due: Date.now(), voters: ['a'] }, () => {})).toBe('ran');
});

test('a node that returns as a reader keeps its state, but not the keys of adapters', async () => {
  const trust = nodes.file(trustText({}));
  const options = { identity: { key: KEYS.b, trust }, dataDir: join(nodes.folder, 'b') };
  const b = await nodes.join('b', options);
  for (const key of ['x', 'hearsay/x']) b.state.set(key, 1);
  await b.leave();
  writeFileSync(trust, trustText({ b: 'reader' }));
  await b.join();
  expect([...b.state.entries()]).toEqual([['x', 1]]);
});
