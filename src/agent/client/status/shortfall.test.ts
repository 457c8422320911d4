/** What counting members per role can tell, and what needs `--expect`. */
import { describe, expect, test } from 'vitest';
import { ScriptedFleet } from '../../../../test/agent/scripted-fleet.ts';
import { parseMinimums } from './minimums.ts';

describe.each(['agent', 'guest'] as const)('as the %s sees it', (viewer) => {
  const verdicts = (fleet: ScriptedFleet, minimum: string): string[] =>
    [[], [minimum]].map(
      (texts) => fleet.status(viewer, { minimums: parseMinimums(texts) }).verdict,
    );

  test('a split cluster stays a warning', () => {
    const fleet = new ScriptedFleet(5, 'named', () => ({ zone: 'a' }));
    fleet.fail(fleet.live().slice(2), 'silence');
    fleet.wait(600);
    expect(fleet.says(viewer)).toMatch(/^warning: 3 members failed 10 h ago and are still down/);
  });

  test.each(['role', 'app.kubernetes.io/name'])('so does the only database, by %s', (key) => {
    const fleet = new ScriptedFleet(10, 'named', (i) => ({ [key]: i === 9 ? 'db' : 'web' }));
    fleet.fail(fleet.live({ [key]: 'db' }));
    fleet.start(10, { zone: 'a', [key]: 'web' });
    fleet.wait(60);
    expect(fleet.says(viewer)).toBe('warning: 1 member failed 60 min ago and is still down: m9.');
  });

  test('so does one zone of four', () => {
    const fleet = new ScriptedFleet(40, 'generated', (i) => ({ zone: 'abcd'[i % 4] }));
    fleet.fail(fleet.live({ zone: 'd' }), 'silence');
    fleet.wait(60);
    expect(fleet.says(viewer)).toMatch(/^warning: 10 members .*: all members with zone=d\.$/);
  });

  test('the headline names a smaller shortfall', () => {
    const fleet = new ScriptedFleet(4, 'generated');
    fleet.fail(fleet.live().slice(3));
    fleet.wait(60);
    expect(fleet.says(viewer)).toBe('ok: 3 members are alive; 1 failed earlier and is still down.');
  });

  test('neither a start-first deploy nor a script repairs a crash', () => {
    const fleet = new ScriptedFleet(3, 'generated');
    fleet.fail(fleet.live().slice(2));
    for (const old of fleet.live()) {
      fleet.restart([old], { version: '2' });
      fleet.wait(1);
      fleet.leave([old]);
    }
    const script = fleet.start(9, {});
    fleet.wait(3);
    fleet.leave([script]);
    expect(fleet.says(viewer)).toMatch(/^failing: 1 of 3 members failed/);
  });

  test('a replacement may have another pod name and zone, and a scale-down may follow', () => {
    const fleet = new ScriptedFleet(3, 'generated', (i) => ({ app: 'api', pod: `api-${i}` }));
    fleet.restart(fleet.fail(fleet.live({ zone: 'c' })), { pod: 'api-9', zone: 'a' });
    expect(fleet.says(viewer)).toBe('ok: All 3 members are alive.');
    fleet.wait(11);
    fleet.leave(fleet.live().slice(0, 1));
    expect(fleet.says(viewer)).toBe('ok: All 2 members are alive.');
  });

  test('a crashed canary counts only while it is recent', () => {
    const fleet = new ScriptedFleet(2, 'generated');
    const canary = fleet.start(9, { version: '2' });
    fleet.wait(1);
    fleet.fail([canary]);
    expect(fleet.status(viewer).verdict).toBe('failing');
    fleet.wait(16);
    expect(fleet.says(viewer)).toBe('ok: 2 members are alive.');
  });

  test('evicting a machine that was switched off revives no other failure', () => {
    const fleet = new ScriptedFleet(3, 'generated');
    const off = fleet.fail(fleet.live().slice(2), 'silence');
    fleet.wait(60);
    fleet.restart(fleet.fail(fleet.live().slice(1)));
    fleet.wait(1);
    expect(fleet.status(viewer).verdict).toBe('warning');
    fleet.evict(off);
    expect(fleet.says(viewer)).toBe('ok: All 2 members are alive.');
  });

  describe('only a minimum can tell', () => {
    test('a crash during a stop-first deploy', () => {
      const fleet = new ScriptedFleet(3, 'generated');
      const [old, victim] = fleet.live();
      fleet.leave([old!]);
      fleet.wait(1);
      fleet.fail([victim!]);
      fleet.restart([old!], { version: '2' });
      expect(verdicts(fleet, '3')).toEqual(['ok', 'failing']);
    });

    test('a scale-up while a role with an unknown key is down', () => {
      const fleet = new ScriptedFleet(3, 'generated', (i) => ({ kind: i === 2 ? 'db' : 'web' }));
      fleet.fail(fleet.live({ kind: 'db' }));
      fleet.wait(1);
      fleet.start(9, { kind: 'web' });
      expect(verdicts(fleet, 'kind=db:1')).toEqual(['ok', 'failing']);
    });

    test('a machine that was switched off on purpose', () => {
      const fleet = new ScriptedFleet(3, 'generated');
      fleet.fail(fleet.live().slice(2), 'silence');
      expect(verdicts(fleet, '2')).toEqual(['failing', 'failing']);
      fleet.wait(60);
      expect(verdicts(fleet, '2')).toEqual(['warning', 'ok']);
    });

    test('a scale-down soon after a slow repair', () => {
      const fleet = new ScriptedFleet(3, 'generated');
      const dead = fleet.fail(fleet.live().slice(2));
      fleet.wait(3);
      fleet.restart(dead);
      fleet.wait(5);
      fleet.leave(fleet.live().slice(0, 1));
      fleet.wait(60);
      expect(verdicts(fleet, '2')).toEqual(['warning', 'ok']);
    });
  });

  test('a minimum that is met excuses only its own group', () => {
    const fleet = new ScriptedFleet(4, 'named', (i) => ({ role: i === 3 ? 'db' : 'web' }));
    fleet.fail(fleet.live({ role: 'db' }));
    fleet.wait(60);
    expect(verdicts(fleet, 'role=web:3')).toEqual(['warning', 'warning']);
    expect(verdicts(fleet, 'role=db:0')).toEqual(['warning', 'ok']);
  });
});
