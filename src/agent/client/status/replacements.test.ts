/** What `status` says when processes are replaced, and then stopped on purpose. */
import { describe, expect, test } from 'vitest';
import { ScriptedFleet } from '../../../../test/agent/scripted-fleet.ts';
import type { Member } from '../../../membership/api/member.ts';

const offering = (service: string, members: readonly Member[]) =>
  members.map(({ name }) => ({ service, member: name, isHealthy: true }));

describe.each(['agent', 'guest'] as const)('as the %s sees it', (viewer) => {
  test('a restarted process is not blamed when another one leaves', () => {
    const fleet = new ScriptedFleet(2, 'generated');
    const [crashed, other] = fleet.live();
    fleet.restart(fleet.fail([crashed!]));
    fleet.wait(1);
    fleet.leave([other!]);
    expect(fleet.says(viewer)).toBe('ok: 1 member is alive.');
    expect(fleet.status(viewer)).toMatchObject({ replaced: 1, recovered: { count: 1 } });
  });

  test('a short run of the same release, or a later rolling restart, repairs nothing', () => {
    const fleet = new ScriptedFleet(2, 'generated');
    const [crashed, other] = fleet.live();
    const script = fleet.restart(fleet.fail([crashed!]));
    fleet.wait(1);
    fleet.leave(script);
    expect(fleet.status(viewer).failed.names).toEqual([crashed!.name]);
    fleet.wait(3);
    fleet.restart([other!]);
    fleet.wait(1);
    fleet.leave([other!]);
    expect(fleet.status(viewer).failed.names).toEqual([crashed!.name]);
  });

  test('an application of two loses at most two instances', () => {
    const fleet = new ScriptedFleet(2, 'generated');
    const first = fleet.fail(fleet.live());
    const second = fleet.restart(first);
    const instances = offering('web', [...first, ...second]);
    expect(fleet.status(viewer, { instances }).services).toMatchObject([{ healthy: 2, lost: 0 }]);
    fleet.wait(1);
    fleet.fail(second);
    expect(fleet.status(viewer, { instances }).services).toMatchObject([{ healthy: 0, lost: 2 }]);
  });

  test("a service that the replacement doesn't offer stays lost", () => {
    const fleet = new ScriptedFleet(2, 'generated');
    const crashed = fleet.fail(fleet.live().slice(1));
    fleet.restart(crashed);
    const status = fleet.status(viewer, { instances: offering('billing', crashed) });
    expect(status).toMatchObject({ verdict: 'warning', services: [{ healthy: 0, lost: 1 }] });
  });
});

test.each([
  ['leave', 'warning: No members are running.'],
  ['fail', 'failing: No members are running.'],
] as const)('a guest says that nothing is running after all members %s', (how, said) => {
  const fleet = new ScriptedFleet(2, 'generated');
  fleet[how](fleet.live());
  expect(fleet.says('guest')).toBe(said);
});

test("a guest that is cut off doesn't claim that nothing is running", () => {
  const fleet = new ScriptedFleet(2, 'generated');
  fleet.fail(fleet.live(), 'silence');
  expect(fleet.says()).toMatch(/^cut-off: This agent may be cut off/);
});
