/** Two processes that reach Postgres as their referee, but not each other. */
import { randomBytes } from 'node:crypto';
import { test, type TestContext } from 'vitest';
import { hasPostgres, PostgresServer } from '../adapters/postgres-server.ts';
import { skipWithout } from '../support/required-tool.ts';
import { eventually, ipOf, KernelLab, PORT, skipWithoutNamespaces } from './kernel-lab.ts';
import { MemberProcess } from './member-process.ts';

async function open(context: TestContext) {
  skipWithoutNamespaces(context, 'setpriv');
  skipWithout(context, 'postgresql', hasPostgres);
  const lab = await KernelLab.open(context, 2);
  const server = await PostgresServer.create({ namespace: lab.router });
  context.onTestFinished(async () => server.remove());
  await lab.router.filter([`th dport ${PORT} drop`]);
  const options = { secret: randomBytes(32).toString('base64'), joinTimeoutMs: 5000 };
  const start = async (host: number): Promise<MemberProcess> => {
    const login = [`PGHOST=10.0.${host}.1`, `PGPORT=${server.port}`, 'PGUSER=postgres'];
    const member = new MemberProcess(lab.host(host), options, ['env', ...login]);
    context.onTestFinished(async () => member.kill());
    await member.run(() => {});
    return member;
  };
  return { lab, start };
}

async function unconfirmedAt(member: MemberProcess): Promise<string[]> {
  return member.run(async ({ cluster }) => (await cluster.cache('rows').delete('7')).unconfirmed);
}

test.concurrent('a closed port gives warnings, and no false success', async (context) => {
  const { expect } = context;
  const { lab, start } = await open(context);
  const first = await start(1);
  await first.run(async ({ cluster }) => cluster.map.set('rate', 500));
  const second = await start(2);
  const rate = second.run(async ({ cluster }) =>
    cluster.synced.then(() => cluster.map.get('rate')),
  );
  for (const [member, other] of [
    [first, 2],
    [second, 1],
  ] as const) {
    const address = `${ipOf(other)}:${PORT}`;
    await eventually(() =>
      expect(member.warnings.join()).toContain(`${address} is running, but this`),
    );
    expect(await unconfirmedAt(member)).toEqual([address]);
  }
  await lab.router.filter([]);
  expect(await rate).toBe(500);
  await eventually(async () => expect(await unconfirmedAt(first)).toEqual([]));

  // A refused connection looks like a crash, but the row is still being renewed.
  const name = await second.run(({ cluster }) => cluster.name);
  await lab.router.filter([`tcp dport ${PORT} reject with tcp reset`, `udp dport ${PORT} reject`]);
  await eventually(() => expect(first.events).toContain(`member-failed ${name}`));
  expect(await unconfirmedAt(first)).toEqual([name]);
});

test.concurrent('a second network unites them, if the first one is closed', async (context) => {
  const { lab, start } = await open(context);
  await lab.host(1).sh(`ip link add eth1 type veth peer name eth1 netns ${lab.host(2).pid}`);
  for (const host of [1, 2])
    await lab.host(host).sh(`ip address add 10.9.0.${host}/24 dev eth1; ip link set eth1 up`);
  const first = await start(1);
  await start(2);
  await eventually(async () => {
    const ips = await first.run(({ cluster }) => [...cluster.members].map((one) => one.address));
    context.expect(ips.sort()).toEqual([`10.9.0.1:${PORT}`, `10.9.0.2:${PORT}`]);
  });
});
