import { setTimeout as pause } from 'node:timers/promises';
import { test } from 'vitest';
import { eventually, ipOf, KernelLab, PORT } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';

/** Far shorter than the kernel's next retransmission, and longer than a replacement needs. */
const SEND_TIMEOUT_MS = 10_000;

/** Sends more than a packet holds, so that it needs a connection. */
async function echo(from: MemberProcess, timeoutMs = SEND_TIMEOUT_MS): Promise<boolean> {
  return from.run(async ({ cluster }, ms) => {
    const text = 'x'.repeat(20_000);
    return (await cluster.send('n2', 'echo', text, { timeoutMs: ms })) === text;
  }, timeoutMs);
}

test.concurrent('a message passes a firewall that has forgotten all flows', async (context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 2);
  const [a, b] = await lab.startAll();
  // Until the flow is settled and idle, the other member may be the first to miss an answer.
  for (let i = 0; i < 2; i++) {
    expect(await echo(a!)).toBe(true);
    await pause(1500);
  }
  await lab.router.filter(['tcp flags syn ct mark set 1', 'meta l4proto tcp ct mark != 1 drop']);
  expect(await echo(a!)).toBe(true);
  const replaced = await Promise.all(
    [a!, b!].map(async (member) =>
      member.run(({ cluster }) => cluster.counters().host!.streamTroubles.silent),
    ),
  );
  expect(Math.max(...replaced)).toBeGreaterThan(0);
  const lines = [a!, b!].map(
    ({ warnings }) => warnings.filter((text) => text.includes('(silent,')).length,
  );
  expect(Math.max(...lines)).toBe(1);
  expect([...a!.events, ...b!.events]).toEqual([]);
});

test.concurrent('after a long cut, a message does not wait for the kernel', async (context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 2);
  const [a] = await lab.startAll();
  expect(await echo(a!)).toBe(true);
  await lab.router.filter(['meta l4proto tcp drop']);
  // The kernel has retransmitted after 13 s, and does so again after 26 s.
  await echo(a!, 14_000).catch(() => false);
  await lab.router.filter([]);
  expect(await echo(a!)).toBe(true);
});

test.concurrent.for([
  ['resets', 'meta l4proto tcp reject with tcp reset'],
  ['ICMP', 'meta l4proto tcp reject'],
])('a firewall that rejects with %s for a moment causes no death', async ([, rule], context) => {
  const lab = await KernelLab.open(context, 3);
  // Twice the default, so that a busy machine can end the fault in time.
  const tuning = { probeIntervalMs: 2000, probeTimeoutMs: 1000 };
  const members = await lab.startAll(() => ({ tuning }));
  await pause(5000);
  await lab.router.filter([rule!, 'reject']);
  await pause(1000);
  await lab.router.filter([]);
  await pause(3000);
  const failures = () => members.flatMap(({ events }) => events.filter((e) => /failed/.test(e)));
  context.expect(failures()).toEqual([]);
  await members[2]!.kill();
  await eventually(() => context.expect(failures()).toEqual(Array(2).fill('member-failed n3')));
});

test.concurrent('a process that stands still keeps its connection', async (context) => {
  const lab = await KernelLab.open(context, 2);
  const [a, b] = await lab.startAll(() => ({ tuning: { suspicionAlpha: 30 } }));
  await echo(a!);
  b!.signal('SIGSTOP');
  const reply = echo(a!, 30_000);
  await pause(7000);
  b!.signal('SIGCONT');
  context.expect(await reply).toBe(true);
  await pause(1000);
  context.expect([...a!.warnings, ...b!.warnings].filter((text) => /TCP/.test(text))).toEqual([]);
});

/** Drops the next SYN that matches. */
const dropOnce = (match: string): string => `${match} tcp flags == syn numgen inc mod 1000 0 drop`;

test.concurrent('a join whose first SYN is lost uses a second dial', async (context) => {
  const lab = await KernelLab.open(context, 2);
  await lab.start(1);
  await lab.router.filter([dropOnce('iifname to2')]);
  const member = await lab.start(2);
  const { dialsFailed, failures } = await member.run(({ cluster }) => cluster.counters().host!);
  context.expect([dialsFailed.lost, failures.lost, member.warnings]).toEqual([1, 0, []]);
});

test.concurrent('the refusal of a second dial fails the first one', async (context) => {
  const lab = await KernelLab.open(context, 2);
  await lab.start(1);
  const closed = `${ipOf(1)}:1`;
  await lab.router.filter([dropOnce('tcp dport 1')]);
  const member = await lab.start(2, { seeds: [closed, `${ipOf(1)}:${PORT}`] });
  await eventually(async () => {
    const { dialsFailed, failures } = await member.run(({ cluster }) => cluster.counters().host!);
    context.expect(dialsFailed).toMatchObject({ refused: failures.refused + 1, lost: 0 });
  });
});
