import { describe, expect, test } from 'vitest';
import { factsOf, fleet, MINUTE, NOW } from '../../../../test/agent/status-facts.ts';
import { Xoshiro128 } from '../../../core/index.ts';
import { findings } from './findings.ts';
import { summarize } from './summarize.ts';

const statusOf = (...facts: Parameters<typeof factsOf>) => summarize(factsOf(...facts));
const deadIf = (condition: boolean) => (condition ? { status: 'dead' } : {});
const failure = (agoMs: number, more = {}) => ({
  at: NOW - agoMs,
  tags: {},
  isTimeout: false,
  ...more,
});

describe('common tags', () => {
  test.each([30, 1000, 10_000])('name a lost zone among %i members, but not its racks', (size) => {
    const status = statusOf(fleet(size, ({ zone }) => deadIf(zone === 'c')));
    const count = Math.floor(size / 3);
    expect(status.verdict).toBe('failing');
    expect(status.failed.common).toEqual([{ key: 'zone', value: 'c', count, total: count }]);
    expect(status.tags[0]).toMatchObject({ key: 'zone', values: { 0: { alive: 0, dead: count } } });
    expect(status.tags.map(({ key }) => key)).not.toContain('id');
  });

  test('name a rack rather than its zone, and two causes at once', () => {
    const members = fleet(1000, ({ rack, zone }) => deadIf(rack === 'a3' || zone === 'c'));
    expect(statusOf(members).failed.common.map(({ value }) => value)).toEqual(['c', 'a3']);
  });

  test('name a version of which only some fail, despite unrelated failures', () => {
    const members = fleet(1000, ({ version }, i) => deadIf(i % (version === '2' ? 11 : 199) === 0));
    expect(statusOf(members).failed.common).toMatchObject([{ key: 'version', value: '2' }]);
  });

  test('blame a tag in fewer than 1 % of 1,000 trials with random failures', () => {
    let blamed = 0;
    for (let seed = 0; seed < 1000; seed++) {
      const random = new Xoshiro128(seed, 'failures');
      const size = [10, 30, 100, 300, 1000][seed % 5]!;
      const count = 2 + Math.floor((random.float() ** 2 * size) / 2);
      const dead = new Set();
      while (dead.size < count) dead.add(random.below(size));
      if (statusOf(fleet(size, (_, i) => deadIf(dead.has(i)))).failed.common.length > 0) blamed++;
    }
    expect(blamed).toBeLessThan(10);
  });

  test('blame the version that failed, not the one that replaced it', () => {
    const members = fleet(100, (tags, i) => ({ tags: { ...tags, version: i < 20 ? 'fix' : '1' } }));
    const failed = [failure(MINUTE, { tags: { version: 'bad' } })];
    const failures = new Map(members.slice(0, 20).map(({ name }) => [name, failed]));
    expect(statusOf(members, { failures })).toMatchObject({
      verdict: 'ok',
      recovered: { count: 20, common: [{ value: 'bad' }] },
    });
  });

  test('may be named like properties of Object', () => {
    const tags = JSON.parse('{"__proto__":"x","constructor":"y"}');
    const status = statusOf(fleet(100, (_, i) => (i < 20 ? { tags, status: 'dead' } : {})));
    expect(status.failed.common).toEqual([{ key: '__proto__', value: 'x', count: 20, total: 20 }]);
  });
});

describe('the verdict', () => {
  test('ignores old failures, but still counts them', () => {
    const members = fleet(100, (_, i) => deadIf(i < 70));
    const endedAt = () => NOW - 16 * MINUTE;
    expect(statusOf(members, { endedAt })).toMatchObject({ verdict: 'ok', members: { dead: 70 } });
    expect(statusOf(members, { endedAt, recentMs: 20 * MINUTE }).verdict).toBe('failing');
  });

  test('treats a failure at an unknown time as recent', () => {
    const status = statusOf(
      fleet(5, (_, i) => deadIf(i === 0)),
      { endedAt: () => undefined },
    );
    expect(status).toMatchObject({ verdict: 'failing', failed: { firstAgoMs: null } });
  });

  test('is ok during a rollout, which shows as its version', () => {
    const status = statusOf(
      fleet(300, (tags, i) => {
        if (i < 100) return { status: 'left', tags: { ...tags, version: '0' } };
        return tags['version'] === '2' ? { start: NOW - MINUTE } : {};
      }),
    );
    expect(status).toMatchObject({ verdict: 'ok', started: { common: [{ value: '2' }] } });
    expect(status.tags[0]!.values.map(({ value }) => value)).toEqual(['2', '1']);
  });

  test.each([
    [true, 'cut-off'],
    [false, 'failing'],
  ])('when most members fail, by timeout: %s, is %s', (isTimeout, verdict) => {
    const members = fleet(10, (_, i) => deadIf(i < 7));
    const failures = new Map(
      members.slice(0, 7).map(({ name }) => [name, [failure(1, { isTimeout })]]),
    );
    expect(statusOf(members, { failures }).verdict).toBe(verdict);
  });

  test.each([
    [20_000, 'cut-off'],
    [1000, 'warning'],
  ])('with timeouts since the last reply %i ms ago, is %s', (agoMs, verdict) => {
    const members = fleet(1000, (_, i) =>
      i < 2
        ? { status: 'suspect', probe: { at: NOW, path: 'silence' } }
        : { probe: { at: NOW - agoMs, path: 'direct' } },
    );
    expect(statusOf(members).verdict).toBe(verdict);
  });
});

test.each([
  [MINUTE, 'failing', 1],
  [60 * MINUTE, 'warning', 0],
])('a service that was lost %i ms ago stays listed', (agoMs, verdict, recentlyLost) => {
  const instances = [
    { service: 'api', member: 'm1', isHealthy: true },
    { service: 'billing', member: 'm0', isHealthy: true },
  ];
  const status = statusOf(
    fleet(5, (_, i) => deadIf(i === 0)),
    { instances, endedAt: () => NOW - agoMs },
  );
  expect(status.verdict).toBe(verdict);
  expect(status.services[0]).toEqual({
    name: 'billing',
    healthy: 0,
    unhealthy: 0,
    lost: 1,
    recentlyLost,
  });
  expect(findings(status)).toContainEqual(expect.objectContaining({ service: 'billing' }));
});

describe('a crash loop', () => {
  test.each([
    [[90, 30, 20, 1], 'warning', [3]],
    [[50, 40, 30], 'ok', [3]],
    [[90, 2, 1], 'ok', []],
  ])('with failures %j minutes ago is %s', (minutes, verdict, counts) => {
    const failures = new Map([['m3', minutes.map((ago) => failure(ago * MINUTE))]]);
    const status = statusOf(fleet(5), { failures });
    expect([status.verdict, findings(status)[0].level]).toEqual([verdict, verdict]);
    expect(status.flapping.map((one) => one.failures)).toEqual(counts);
  });

  test('is found under generated names, unless the processes ran side by side', () => {
    const endOf = (i: number) => NOW - (5 - i) * MINUTE;
    const flapping = (startOf: typeof endOf) =>
      statusOf(
        fleet(5, (_, i) => ({ name: `box-${i}-ab12`, start: startOf(i), ...deadIf(i < 4) })),
        { endedAt: (name) => endOf(Number(name[4])) },
      );
    expect(flapping((i) => endOf(i - 1)).flapping).toMatchObject([{ name: 'box-*', failures: 4 }]);
    expect(flapping(() => 0).flapping).toEqual([]);
    expect(findings(flapping((i) => endOf(i - 1)))[0].text).toContain('box-*');
  });
});
