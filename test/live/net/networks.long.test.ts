/** Clusters with IPv4 and IPv6, NAT, changing names, blocked UDP or TCP. */
import { expect, onTestFinished, test } from 'vitest';
import type { Cluster, JoinClusterOptions } from '../../../src/entries/hearsay.ts';
import { LiveCluster } from '../../../src/live/live-cluster.ts';
import { portOf } from '../../../src/core/index.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { withCode } from '../../support/with-code.ts';
import { FakeDns } from '../discovery/fake-dns.ts';
import { hasIpv6 } from './ipv6.ts';
import { Nat } from './nat.ts';

/** Ten times faster than the preset `local`. */
const tuning = {
  probeIntervalMs: 200,
  probeTimeoutMs: 80,
  gossipIntervalMs: 20,
  exchangeIntervalMs: 300,
  reconnectIntervalMs: 300,
};

async function join(options: JoinClusterOptions, prepare = (_: LiveCluster): void => {}): Live {
  const live = new LiveCluster({ bind: '127.0.0.1:0', tuning, ...options });
  prepare(live);
  await live.cluster.join();
  onTestFinished(async () => live.cluster.leave());
  return live;
}
type Live = Promise<LiveCluster>;

async function nat(target: string, port = 0): Promise<Nat> {
  const made = await Nat.open(target, '127.0.0.1', port);
  onTestFinished(async () => made.close());
  return made;
}

async function dns(): Promise<FakeDns> {
  const made = await FakeDns.open();
  onTestFinished(async () => made.close());
  return made;
}

const names = ({ members }: Cluster) => [...members].map(({ name }) => name).sort();

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 10));
}

/** Resolves when all clusters list exactly each other as alive. */
async function untilAgreed(all: readonly LiveCluster[]): Promise<void> {
  const wanted = all.map(({ cluster }) => cluster.name).sort();
  await until(() =>
    all.every(
      ({ cluster }) =>
        names(cluster).join() === wanted.join() &&
        cluster.members.all().length === wanted.length &&
        [...cluster.members].every(({ status }) => status === 'alive'),
    ),
  );
}

/** Suspicions within `ms`, as 'node suspected-member'. */
async function suspicions(all: readonly LiveCluster[], ms: number): Promise<string[]> {
  const suspicions: string[] = [];
  for (const { cluster } of all) {
    cluster.on('member-suspected', ({ member }) =>
      suspicions.push(`${cluster.name} ${member.name}`),
    );
  }
  await new Promise((resolve) => setTimeout(resolve, ms));
  return suspicions;
}

test('nodes with IPv4, IPv6 and both form one cluster without suspicions', async (context) => {
  skipWithout(context, 'IPv6', hasIpv6);
  const dual = await join({ name: 'dual', bind: ['127.0.0.1:0', '[::1]:0'] });
  const port = portOf(dual.cluster.self.address);
  const four = await join({ name: 'four', seeds: [`[::ffff:127.0.0.1]:${port}`] });
  await untilAgreed([dual, four]);
  expect(dual.cluster.members.get('four')?.address).toBe(four.cluster.self.address);
  await four.cluster.leave();
  const six = await join({ name: 'six', bind: '[::1]:0', seeds: [`[::1]:${port}`] });
  await until(() => names(dual.cluster).join() === 'dual,six');
  await until(() => names(six.cluster).join() === 'dual,six');
  expect(six.cluster.members.get('dual')?.address).toBe(`127.0.0.1:${port}`);
  expect(await suspicions([dual, six], 2000)).toEqual([]);
});

test('nodes with and without UDP form one cluster and detect a failure', async () => {
  const a = await join({ name: 'a' });
  const seeds = [a.cluster.self.address];
  const b = await join({ name: 'b', transport: 'tcp', seeds });
  expect(b.cluster.self.address).toMatch(/^tcp:/);
  const c = await join({ name: 'c', transport: 'tcp', seeds: [b.cluster.self.address] });
  // UDP is blocked at this node.
  const d = await join({ name: 'd', transport: 'tcp', seeds }, ({ impairments }) =>
    impairments.set({ block: ['udp'] }),
  );
  const all = [a, b, c, d];
  await untilAgreed(all);
  expect(await suspicions(all, 2000)).toEqual([]);
  expect(b.counters.packetBytesOut).toBe(0);
  expect(b.counters.packetsStreamed).toBeGreaterThan(0);
  c.impairments.set({ block: ['udp', 'tcp'] });
  await until(() => [a, b, d].every((one) => one.cluster.members.get('c')?.status === 'dead'));
  c.impairments.set(undefined);
  await untilAgreed(all);
});

test('a node behind NAT is reachable at its advertised address', async () => {
  const inside = await nat('127.0.0.1:1');
  const a = await join({ name: 'a', advertise: inside.address });
  inside.target = a.places[0] ?? '';
  expect(a.cluster.self.address).toBe(inside.address);
  // Packets contain the advertised address, so a proxy can change their source.
  const b = await join({ name: 'b', advertise: '127.0.0.1', seeds: [inside.address] });
  await untilAgreed([a, b]);
  expect(await suspicions([a, b], 1000)).toEqual([]);
  // A third node, which other members reach at another address than the advertised one.
  const c = await join({ name: 'c' });
  const other = await nat(c.cluster.self.address);
  await b.cluster.join({ seeds: [other.address] });
  expect(names(b.cluster)).toContain('c');
  await untilAgreed([a, b, c]);
  await b.cluster.join({ seeds: [other.address] }); // It is already a member.
});

test('a node finds a seed at its new address, also after an error of the name server', async () => {
  const server = await dns();
  server.records.set('seed.internal A', ['127.0.0.1']);
  const a = await join({ name: 'a' });
  const port = portOf(a.cluster.self.address);
  const b = await join({
    name: 'b',
    dns: [server.server],
    seeds: [`seed.internal:${port}`],
    resolveIntervalMs: 100,
  });
  await untilAgreed([a, b]);
  server.isOff = true;
  await a.cluster.leave();
  const c = await join({ name: 'c', bind: `127.0.0.2:${port}` });
  await until(() => names(b.cluster).join() === 'b');
  server.records.set('seed.internal A', ['127.0.0.2']);
  server.isOff = false;
  await until(() => names(b.cluster).join() === 'b,c' && names(c.cluster).join() === 'b,c');
});

test('joining finds a seed after its host name changes', async () => {
  const server = await dns();
  const a = await join({ name: 'a', bind: '127.0.0.2:0' });
  const port = portOf(a.cluster.self.address);
  const seeds = [`seed.internal:${port}`];
  const joining = join({ name: 'b', dns: [server.server], seeds, retry: true });
  await until(() => server.questions > 0);
  server.records.set('seed.internal A', ['127.0.0.1']); // No node listens there.
  const asked = server.questions;
  await until(() => server.questions > asked);
  server.records.set('seed.internal A', ['127.0.0.2']);
  await untilAgreed([a, await joining]);
});

test('a silent name server delays only its own names', async () => {
  const server = await dns();
  server.isOff = true;
  const a = await join({ name: 'a' });
  const seeds = ['slow.internal', a.cluster.self.address];
  // A lookup fails after four seconds or more.
  const b = await join({ name: 'b', dns: [server.server], seeds, joinTimeoutMs: 3000 });
  await untilAgreed([a, b]);
});

test('a member keeps its instance when its advertised host name changes', async () => {
  const server = await dns();
  server.records.set('edge.internal A', ['127.0.0.1']);
  const a = await join({
    name: 'a',
    bind: '0.0.0.0:0',
    insecure: true,
    advertise: 'edge.internal',
    dns: [server.server],
    resolveIntervalMs: 100,
  });
  const { address, nodeId } = a.cluster.self;
  const port = portOf(address);
  expect(address).toBe(`127.0.0.1:${port}`);
  const b = await join({ name: 'b', bind: '0.0.0.0:0', insecure: true, seeds: [address] });
  await untilAgreed([a, b]);
  server.records.set('edge.internal A', ['127.0.0.3']);
  await until(() => b.cluster.members.get('a')?.address === `127.0.0.3:${port}`);
  expect(b.cluster.members.get('a')?.nodeId).toBe(nodeId);
  expect(a.cluster.self.address).toBe(`127.0.0.3:${port}`);
  expect(await suspicions([a, b], 1000)).toEqual([]);
  await untilAgreed([a, b]);
});

test('the error names an advertised host name that cannot be resolved', async () => {
  const server = await dns();
  const joining = join({ name: 'a', advertise: 'nowhere.internal', dns: [server.server] });
  await expect(joining).rejects.toMatchObject({ code: 'ADDRESS_UNAVAILABLE' });
});

test('with blocked TCP members continue, and joining fails with an explanation', async () => {
  const a = await join({ name: 'a' });
  const seeds = [a.cluster.self.address];
  const b = await join({ name: 'b', seeds });
  const c = await join({ name: 'c', seeds });
  await untilAgreed([a, b, c]);
  const changes: string[] = [];
  a.cluster.on('streams-blocked', ({ blocked, direction }) =>
    changes.push(`${blocked},${direction}`),
  );
  a.impairments.set({ block: ['tcp'], mode: 'reject' });
  // Only different states need a connection.
  await until(() => {
    b.cluster.setTags({ at: String(performance.now()) });
    a.cluster.setTags({ at: String(performance.now()) });
    return changes.includes('true,out');
  });
  const joining = join({ name: 'd', seeds }, ({ impairments }) =>
    impairments.set({ block: ['tcp'], mode: 'reject' }),
  );
  await expect(joining).rejects.toThrow(withCode('STREAM_BLOCKED', 'TCP port'));
  expect(names(a.cluster)).toEqual(['a', 'b', 'c']);
  // Only a connection that this node opens itself shows that TCP is blocked.
  a.impairments.set({ block: ['tcp'], direction: 'in' });
  await until(() => {
    b.cluster.setTags({ at: String(performance.now()) });
    return changes.includes('false,out');
  });
  a.impairments.set(undefined);
  await untilAgreed([a, b, c]);
});

test('no member is declared dead with 10 % loss and 20 ms of delay', async () => {
  const bad = { loss: 0.1, delayMs: 20, jitterMs: 20, direction: 'out' } as const;
  const calm = { ...tuning, probeIntervalMs: 500, probeTimeoutMs: 200 };
  const all: LiveCluster[] = [];
  const failed: string[] = [];
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    const seeds = all.slice(0, 1).map(({ cluster }) => cluster.self.address);
    const live = await join({ name, seeds, tuning: calm }, ({ impairments, cluster }) => {
      impairments.set(bad);
      cluster.on('member-failed', ({ member }) => failed.push(`${name} ${member.name}`));
    });
    all.push(live);
  }
  await untilAgreed(all);
  await new Promise((resolve) => setTimeout(resolve, 3000));
  expect(failed).toEqual([]);
  await untilAgreed(all);
  expect(all.some(({ counters }) => counters.packetsImpaired > 0)).toBe(true);
});
