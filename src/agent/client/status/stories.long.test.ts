/** What `status` says as a story goes on after the failure. */
import { describe, expect, test } from 'vitest';
import { ScriptedFleet } from '../../../../test/agent/scripted-fleet.ts';
import { factsOf, fleet as membersOf } from '../../../../test/agent/status-facts.ts';
import { Xoshiro128 } from '../../../core/index.ts';
import { findings } from './findings.ts';
import { summarize } from './summarize.ts';

describe.each(['named', 'generated'] as const)('with %s members', (names) => {
  test.each(['agent', 'guest'] as const)('a lost zone, as the %s sees it', (viewer) => {
    const fleet = new ScriptedFleet(90, names);
    const lost = fleet.fail(fleet.live({ zone: 'c' }), 'silence');
    fleet.wait(1);
    expect(fleet.says(viewer)).toBe(
      'failing: 30 of 90 members failed 60 s ago: all members with zone=c.',
    );
    fleet.deploy(fleet.live(), '2');
    fleet.wait(4);
    expect(fleet.says(viewer)).toBe(
      'failing: 30 of 90 members failed 5 min ago: all members with zone=c.',
    );
    fleet.wait(55);
    expect(fleet.says(viewer)).toBe(
      'warning: 30 members failed 60 min ago and are still down: all members with zone=c.',
    );
    expect(fleet.status(viewer, { keepsLostGroups: false }).verdict).toBe('ok');
    fleet.restart(lost, { version: '2' });
    expect(fleet.says(viewer)).toBe('ok: All 90 members are alive.');
  });

  test('a bad version crashes under a supervisor, and is rolled back', () => {
    const fleet = new ScriptedFleet(500, names);
    let canaries = fleet.deploy(fleet.live().slice(0, 150), '2');
    for (let crashes = 0; crashes < 3; crashes++) {
      fleet.wait(0.1);
      fleet.fail(canaries);
      expect(fleet.says()).toMatch(/^failing: 150 of 500 members failed .*with version=2\.$/);
      canaries = fleet.restart(canaries);
    }
    expect(fleet.says()).toBe('warning: 150 members keep failing: all members with version=2.');
    expect(fleet.status().repeatingNames).toHaveLength(150);
    fleet.wait(0.1);
    fleet.restart(fleet.fail(canaries), { version: '1' });
    expect(fleet.status().recovered.common).toMatchObject([{ value: '2' }]);
    expect(fleet.says()).toBe('ok: All 500 members are alive.');
    fleet.wait(60);
    expect(fleet.says()).toBe('ok: All 500 members are alive.');
  });

  test('a process is replaced, but not by a deploy or by another role', () => {
    const fleet = new ScriptedFleet(4, names, () => ({ zone: 'a' }));
    const dead = fleet.fail(fleet.live().slice(0, 1));
    fleet.wait(1);
    fleet.deploy(fleet.live(), '2');
    fleet.start(9, { zone: 'a', role: 'cron' });
    expect(fleet.says()).toMatch(/^failing: 1 of 5 members failed 62 s ago: m0/);
    fleet.restart(dead);
    expect([fleet.says(), fleet.status().recovered.count]).toEqual([
      'ok: All 5 members are alive.',
      1,
    ]);
  });

  test('a day of spot churn, with two deploys', () => {
    const fleet = new ScriptedFleet(60, names, (i) => ({
      pool: i < 30 ? 'spot' : 'fixed',
      id: `${i}`,
    }));
    const random = new Xoshiro128(1, 'spot');
    for (let i = 0; i < 72; i++) {
      const dead = fleet.fail(fleet.live({ pool: 'spot' }).splice(random.below(28), 3), 'silence');
      fleet.wait(2);
      for (const [k, { tags }] of dead.entries())
        fleet.start(100 + 3 * i + k, { ...tags, id: `${i}/${k}` });
      expect(fleet.status().verdict).toBe(names === 'named' ? 'failing' : 'ok');
      fleet.wait(18);
      if (i % 30 === 29) fleet.deploy(fleet.live(), `${i}`);
      for (const viewer of ['agent', 'guest'] as const)
        expect(fleet.says(viewer)).toMatch(/^ok: (All )?60 members are alive/);
    }
  });
});

test('an agent that is cut off three times blames nobody else', () => {
  const fleet = new ScriptedFleet(10, 'named');
  for (let outages = 0; outages < 3; outages++) {
    const others = fleet.fail(fleet.live().slice(1), 'silence');
    expect(fleet.says()).toMatch(/^cut-off: This agent may be cut off/);
    fleet.reconnect(others);
    fleet.wait(1);
    expect(fleet.says()).toBe('ok: All 10 members are alive.');
  }
  expect(fleet.status()).toMatchObject({ ownOutages: 3, recovered: { count: 0 } });
  for (let outages = 0; outages < 3; outages++)
    fleet.reconnect(fleet.fail(fleet.live().slice(9), 'silence'));
  expect(fleet.says()).toMatch(/^warning: m9 has failed 3 times/);
});

test('a cluster that never formed gets a short answer, even with 1,000 seeds', () => {
  const fleet = new ScriptedFleet(1, 'named');
  const unreachableSeeds = Array.from({ length: 1000 }, (_, i) => `10.0.0.1:${i}`);
  expect(fleet.says('agent', { unreachableSeeds })).toMatch(
    /^warning: One member is alone.{1,160}$/,
  );
  expect(fleet.says('agent', { unreachableSeeds, locksBlocked: 'x'.repeat(9000) })).toMatch(
    /^failing: Locks are blocked.{1,620}$/,
  );
  const missing = [{ address: '10.0.0.2:7946', name: null, sign: 'accepts' }] as const;
  expect(fleet.says('agent', { missing })).toMatch(/^warning: .*10\.0\.0\.2:7946/);
});

test('two tags that select the same members are both named', () => {
  const fleet = new ScriptedFleet(90, 'named', (i) => ({ role: ['web', 'api', 'db'][i % 3] }));
  fleet.fail(fleet.live({ zone: 'c' }));
  expect(fleet.says()).toContain('role=db / zone=c');
});

test('a lost host is named', () => {
  const members = membersOf(12, (_, i) => ({
    tags: {},
    address: `10.0.0.${i % 3}:${7000 + i}`,
    status: i % 3 === 2 ? 'dead' : 'alive',
  }));
  const status = summarize(factsOf(members));
  expect(status.failed.hosts).toEqual([{ host: '10.0.0.2', count: 4 }]);
  expect(findings(status)[0].text).toContain('all members on 10.0.0.2');
});

test.for([0, 0.5, 0.9, 1])(
  'after a rollout to %d of the fleet, under 1 % of trials blame a tag',
  async (share, { annotate }) => {
    const blamed = { agent: 0, guest: 0 };
    for (let seed = 0; seed < 1000; seed++) {
      const random = new Xoshiro128(seed, 'failures');
      const size = [10, 20, 30, 100, 300][seed % 5]!;
      const fleet = new ScriptedFleet(size, seed % 2 ? 'named' : 'generated', (i) => ({
        role: `${i % 4}`,
      }));
      const failOne = () => fleet.fail([fleet.live()[random.below(fleet.live().length)]!]);
      for (let count = 2 + (random.float() ** 2 * size) / 3; count >= 1; count--) failOne();
      fleet.wait(2);
      fleet[seed % 3 ? 'deploy' : 'retag'](
        fleet.live().filter(() => random.float() < share),
        '2',
      );
      fleet.wait(2);
      if (seed % 7 === 0) for (let count = 0; count < 3; count++) failOne();
      for (const viewer of ['agent', 'guest'] as const)
        blamed[viewer] += Math.min(1, fleet.status(viewer).failed.common.length);
    }
    await annotate(JSON.stringify(blamed));
    expect(Math.max(blamed.agent, blamed.guest)).toBeLessThan(10);
  },
);
