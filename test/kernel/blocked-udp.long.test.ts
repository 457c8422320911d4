import { test } from 'vitest';
import { eventually, ipOf, KernelLab } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';
import { prepareRounds } from './rounds.ts';

const SIZES = [20, 1020, 5000];

/** Reports about UDP at each member: `+` for blocked, `-` for its end. */
function reportsOf(members: readonly MemberProcess[]): string[] {
  const signs = (text: string): string => (text.includes('is blocked') ? '+' : '-');
  return members.map(({ warnings }) =>
    warnings
      .filter((text) => text.startsWith('UDP'))
      .map(signs)
      .join(''),
  );
}

test.concurrent.for([
  { where: 'everywhere, from the start', rule: 'meta l4proto udp drop', reports: ['+', '+', '+'] },
  {
    where: 'to one member, with ICMP',
    rule: `ip daddr ${ipOf(2)} meta l4proto udp reject`,
    reports: ['+', '+', '+'],
  },
  {
    where: 'from one member to another',
    rule: `ip saddr ${ipOf(2)} ip daddr ${ipOf(3)} meta l4proto udp drop`,
    reports: ['', '+', '+'],
  },
])('all works over TCP while UDP is blocked $where', async ({ where, rule, reports }, context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, 3);
  if (where.endsWith('start')) await lab.router.filter([rule]);
  const members = await lab.startAll();
  const useEveryFeature = await prepareRounds(members);
  await lab.router.filter([rule]);
  await eventually(() => expect(reportsOf(members)).toEqual(reports));
  await useEveryFeature(SIZES);
  expect(reportsOf(members)).toEqual(reports);

  await lab.router.filter([]);
  const ended = reports.map((report) => report && '+-');
  await eventually(() => expect(reportsOf(members)).toEqual(ended));
  await useEveryFeature(SIZES);
  const failures = members.flatMap(({ events }) => events.filter((text) => /failed/.test(text)));
  expect(failures).toEqual([]);
});

test.concurrent('loss and a paused member do not count as blocked UDP', async (context) => {
  const lab = await KernelLab.open(context, 3);
  const members = await lab.startAll();
  const suspicions = (): number => members[0]!.events.filter((text) => text.endsWith('n3')).length;
  await lab.router.filter(['meta l4proto udp numgen random mod 10 < 2 drop']);
  members[2]!.signal('SIGSTOP');
  await eventually(() => context.expect(suspicions()).toBeGreaterThan(0));
  members[2]!.signal('SIGCONT');
  await new Promise((resolve) => setTimeout(resolve, 8000));
  context.expect(reportsOf(members)).toEqual(['', '', '']);
});
