/** Hosts with several addresses, with the wrong one, and with only one IP family. */
import { test, type TestContext } from 'vitest';
import { eventually, ipOf, KernelLab, PORT } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';

const ALL_INTERFACES = { bind: `0.0.0.0:${PORT}` };
/** The router has no route to it. */
const UNREACHABLE = '10.0.200.2';

async function putUnreachableAddressFirst(lab: KernelLab, host: number): Promise<void> {
  await lab.host(host).sh(`ip -4 address flush dev eth0
    ip address add ${UNREACHABLE}/24 dev eth0
    ip address add ${ipOf(host)}/24 dev eth0
    ip route replace default via 10.0.${host}.1`);
}

async function viewOf(member: MemberProcess, name: string) {
  return member.run(({ cluster }, other) => {
    const { address, status, streams } = cluster.members.get(other)!;
    return { address, status, streams };
  }, name);
}

async function expectReachable({ expect }: TestContext, from: MemberProcess, host: number) {
  const view = { address: `${ipOf(host)}:${PORT}`, status: 'alive', streams: 'yes' };
  await eventually(async () => expect(await viewOf(from, `n${host}`)).toEqual(view));
}

test.concurrent('a node joins with its address on the route to its seed', async (context) => {
  const lab = await KernelLab.open(context, 2);
  await putUnreachableAddressFirst(lab, 2);
  const first = await lab.start(1);
  const second = await lab.start(2, ALL_INTERFACES);
  const own = await second.run(({ cluster }) => cluster.members.get('n2')!.address);
  context.expect(own).toBe(`${ipOf(2)}:${PORT}`);
  await expectReachable(context, first, 2);
});

test.concurrent('the first node changes to the address at which it is joined', async (context) => {
  const lab = await KernelLab.open(context, 2);
  await putUnreachableAddressFirst(lab, 1);
  const [, second] = await lab.startAll(() => ALL_INTERFACES);
  await expectReachable(context, second!, 1);
});

test.concurrent('only a node that no member reaches warns, with its address', async (context) => {
  const lab = await KernelLab.open(context, 2);
  const members = await lab.startAll((host) => (host === 2 ? { advertise: UNREACHABLE } : {}));
  const warnings = (): string[] =>
    members.flatMap((member) => member.warnings.filter((text) => text.includes('cannot reach')));
  await eventually(() => context.expect(warnings()).not.toEqual([]));
  context.expect(warnings()).toEqual([context.expect.stringContaining(`${UNREACHABLE}:${PORT}`)]);
});

test.concurrent.for(['udp', 'tcp'] as const)(
  'all traffic leaves from the bound address: %s',
  async (transport, context) => {
    const lab = await KernelLab.open(context, 2);
    const second = (host: number): string => `10.0.${host}.7`;
    for (const host of [1, 2])
      await lab.host(host).sh(`ip address add ${second(host)}/24 dev eth0`);
    await lab.router.filter([`ip saddr != { ${second(1)}, ${second(2)} } counter drop`]);
    const [first] = await lab.startAll((host) => ({
      transport,
      bind: `${second(host)}:${PORT}`,
      seeds: host === 1 ? [] : [`${second(1)}:${PORT}`],
    }));
    context.expect(await first!.run(async ({ cluster }) => cluster.send('n2', 'echo', 1))).toBe(1);
    context.expect(await lab.router.sh('nft list ruleset')).toContain('packets 0 ');
  },
);

test.concurrent('a TCP port that opens late is found', async (context) => {
  const lab = await KernelLab.open(context, 2);
  await lab.router.filter([`ip daddr ${ipOf(2)} tcp dport ${PORT} reject with tcp reset`]);
  const [first] = await lab.startAll();
  await lab.router.filter([]);
  await expectReachable(context, first!, 2);
});

test.concurrent('a host with only IPv6 is told what to bind', async (context) => {
  const lab = await KernelLab.open(context, 1);
  await lab.host(1).sh('ip -4 address flush dev eth0');
  const alone = await lab.start(1, ALL_INTERFACES);
  context.expect(alone.warnings).toEqual([context.expect.stringContaining('`bind` to [::]')]);
  const seeds = [`[${ipOf(1, 6)}]:${PORT}`];
  const joining = lab.start(1, { bind: '0.0.0.0:0', seeds, joinTimeoutMs: 1000 });
  await context.expect(joining).rejects.toThrow(/only IPv6.*set `bind`/);
});

test.concurrent('a node at the address of a dead member rejects nothing', async (context) => {
  const lab = await KernelLab.open(context, 2);
  const tuning = { reconnectIntervalMs: 1000 };
  const [, second] = await lab.startAll();
  await second!.kill();
  const next = await lab.start(2, { name: 'next', tuning });
  await eventually(async () => context.expect((await viewOf(next, 'n2')).status).toBe('dead'));
  await new Promise((resolve) => setTimeout(resolve, 3 * tuning.reconnectIntervalMs));
  context.expect(next.warnings.filter((text) => text.includes('rejected'))).toEqual([]);
});
