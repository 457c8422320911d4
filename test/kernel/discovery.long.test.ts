/** Processes without options that find each other by a DNS name. */
import { test, type ExpectStatic } from 'vitest';
import { eventually, ipOf, KernelLab, PORT } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';
import { ServiceLab } from './service-lab.ts';

const PEERS = { HEARSAY_JOIN: 'peers' };
/** Gives the shortest wait for a first leader. */
const DECLARED = { ...PEERS, HEARSAY_JOIN_STALE: '1s' };

function addressOf(host: number, family: 4 | 6 = 4): string {
  return family === 4 ? `${ipOf(host)}:${PORT}` : `[${ipOf(host, 6)}]:${PORT}`;
}

async function ownAddress(member: MemberProcess): Promise<string> {
  return member.run(({ cluster }) => cluster.self.address);
}

/** Waits until each member lists exactly these members. Returns their addresses. */
async function oneCluster(expect: ExpectStatic, members: MemberProcess[]): Promise<string[]> {
  return eventually(async () => {
    const addresses = await Promise.all(members.map(ownAddress));
    for (const member of members) {
      const listed = await member.run(({ cluster }) => [...cluster.members].map((m) => m.address));
      expect(listed.toSorted()).toEqual(addresses.toSorted());
    }
    return addresses;
  });
}

async function takeLock(member: MemberProcess): Promise<number | string> {
  return member
    .run(async ({ cluster }) => cluster.lock('a', ({ token }) => token))
    .catch((error: { code: string }) => error.code);
}

function warningCodes({ warnings }: MemberProcess): string[] {
  return warnings.flatMap((text) => /^([A-Z_]+): /.exec(text)?.[1] ?? []);
}

test.concurrent('processes that start unlisted become one cluster', async (context) => {
  const { expect } = context;
  const lab = await ServiceLab.open(context, 3);
  const pod = { ...DECLARED, KUBERNETES_SERVICE_HOST: '10.96.0.1' };
  const members = await Promise.all([1, 2, 3].map(async (host) => lab.start(host, pod)));
  await eventually(() => expect(warningCodes(members[0]!)).toEqual(['SEEDS_UNRESOLVED']));
  // With both families, each process counts once.
  await lab.publish({ peers: [1, 2, 3].flatMap((host) => [ipOf(host), ipOf(host, 6)]) });
  expect(await oneCluster(expect, members)).toEqual([1, 2, 3].map((host) => addressOf(host)));
  const tokens = await Promise.all(members.map(takeLock));
  expect(new Set(tokens.filter((token) => typeof token === 'number')).size).toBe(3);
});

test.concurrent('on Fly.io with IPv6 only, a secret is enough', async (context) => {
  const { expect } = context;
  const lab = await ServiceLab.open(context, 2, 6);
  await lab.publish({ 'shop.internal': [ipOf(1, 6), ipOf(2, 6)] });
  const start = async (host: number): Promise<MemberProcess> => {
    await lab.network.host(host).sh(`ip -4 address flush dev eth0
      ip address add fd99::${host}/128 dev eth0 nodad`);
    return lab.start(host, { FLY_APP_NAME: 'shop', FLY_PRIVATE_IP: ipOf(host, 6) });
  };
  const members = await Promise.all([1, 2].map(start));
  expect(await oneCluster(expect, members)).toEqual([addressOf(1, 6), addressOf(2, 6)]);
  expect(await takeLock(members[0]!)).toBe('LOCKS_UNAVAILABLE');
});

test.concurrent('a process moves to its address that the name shows', async (context) => {
  const { expect } = context;
  const lab = await ServiceLab.open(context, 2);
  await lab.publish({ peers: [ipOf(1, 6)] });
  const members = [await lab.start(1, DECLARED), await lab.start(2, DECLARED)];
  expect(await oneCluster(expect, members)).toEqual([addressOf(1, 6), addressOf(2)]);
  await lab.publish({ peers: [ipOf(1, 6), ipOf(2, 6)] });
  expect(await takeLock(members[1]!)).toBeTypeOf('number');
  expect(await oneCluster(expect, members)).toEqual([addressOf(1, 6), addressOf(2, 6)]);
});

test.concurrent('a sibling takes the listed port over, and keeps its lock', async (context) => {
  const { expect } = context;
  const lab = await ServiceLab.open(context, 3);
  const owner = await lab.start(1, DECLARED);
  const sibling = await lab.start(1, DECLARED);
  await oneCluster(expect, [owner, sibling]); // Although the name has no address yet.
  await lab.publish({ peers: [1, 2, 3].map((host) => ipOf(host)) });
  const others = await Promise.all([2, 3].map(async (host) => lab.start(host, DECLARED)));
  const nameOf = async (member: MemberProcess) => member.run(({ cluster }) => cluster.self.name);
  const expectVoters = async (voters: MemberProcess[]): Promise<void> => {
    const names = await Promise.all(voters.map(nameOf));
    await eventually(async () => {
      const status = await others[0]!.run(({ cluster }) => cluster.lockStatus);
      expect(status.voters).toEqual(expect.arrayContaining(names));
    });
  };
  const echo = async (from: MemberProcess, to: MemberProcess): Promise<unknown> =>
    from.run(async ({ cluster }, name) => cluster.send(name, 'echo', 'hello'), await nameOf(to));
  await sibling.run(async ({ cluster, kept }) => {
    await new Promise<void>((held) => {
      void cluster.lock('a', async ({ signal }) => {
        Object.assign(kept, { signal });
        held();
        await new Promise(() => {});
      });
    });
  });
  await expectVoters([owner, ...others]);
  expect(await others[0]!.run(({ cluster }) => cluster.lockStatus.voters)).toHaveLength(3);
  await echo(sibling, others[0]!); // Opens a connection that names the first address.

  await owner.kill();
  await eventually(async () => expect(await ownAddress(sibling)).toBe(addressOf(1)));
  await oneCluster(expect, [sibling, ...others]);
  expect(await echo(sibling, others[0]!)).toBe('hello');
  expect(await echo(others[0]!, sibling)).toBe('hello');
  await expectVoters([sibling, ...others]);
  const isLost = await sibling.run(({ kept }) => (kept as { signal: AbortSignal }).signal.aborted);
  expect(isLost).toBe(false);
  const tried = await others[1]!.run(async ({ cluster }) =>
    cluster.lock('a', { ifAvailable: true }, () => 'taken'),
  );
  expect(tried).toBeUndefined();
});

test.concurrent('an ordinary Service gives a warning, and never a lock', async (context) => {
  const { expect } = context;
  const lab = await ServiceLab.open(context, 3);
  await lab.network.router.sh(`nft -f - <<'END'
    table ip service {
      chain balance {
        type nat hook prerouting priority dstnat
        ip daddr 10.96.0.7 dnat to numgen inc mod 2 map { 0 : ${ipOf(2)}, 1 : ${ipOf(3)} }
      }
    }\nEND`);
  await lab.publish({ peers: ['10.96.0.7'] });
  const members = await Promise.all([2, 3].map(async (host) => lab.start(host, DECLARED)));
  // This one does not wait for the name, because it sees where the address leads.
  members.push(await lab.start(1, { ...PEERS, HEARSAY_JOIN_STALE: '10min' }));
  for (const member of members) {
    await eventually(() => expect(warningCodes(member)).toEqual(['NOT_LISTED']));
  }
  const call = members[0]!.run(async ({ cluster }) =>
    cluster.lock('a', { timeoutMs: 13_000 }, () => {}),
  );
  const message = expect.stringContaining('clusterIP: None');
  await expect(call).rejects.toMatchObject({ code: 'LOCK_TIMEOUT', message });
});

test.concurrent('another application with the same secret stays apart', async (context) => {
  const { expect } = context;
  const lab = await ServiceLab.open(context, 2);
  await lab.publish({ peers: [ipOf(1)], blog: [ipOf(2)] });
  const shop = await lab.start(1, DECLARED);
  const blog = await lab.start(2, { HEARSAY_JOIN: 'blog' });
  await lab.publish({ peers: [ipOf(1), ipOf(2)], blog: [ipOf(2)] });
  await eventually(() => expect(warningCodes(shop)).toEqual(['JOIN_TIMEOUT']));
  await oneCluster(expect, [shop]);
  await oneCluster(expect, [blog]);
});

test.concurrent('named members with fixed seeds: only seeds vote', async (context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 4);
  const members = await lab.startAll(() => ({
    seeds: [1, 2, 3].map((host) => addressOf(host)),
    startAloneAfterMs: 1,
  }));
  expect(await takeLock(members[3]!)).toBeTypeOf('number');
  await eventually(async () => {
    const voters = await members[0]!.run(({ cluster }) => cluster.lockStatus.voters);
    expect(voters.toSorted()).toEqual(['n1', 'n2', 'n3']);
  });
});
