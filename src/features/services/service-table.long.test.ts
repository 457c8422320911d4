import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { healthyIn } from './by-service.ts';
import type { ServiceInstance } from './instance.ts';
import { ServiceTable } from './service-table.ts';

const step = fc.record({
  member: fc.constantFrom('a', 'b', 'c', 'd'),
  checks: fc.array(fc.boolean(), { maxLength: 2 }),
  isSound: fc.boolean(),
  load: fc.nat(3),
});

test('updates give the list of a rebuild, and report exactly the changed members', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 15 }), (steps) => {
      const reported: string[] = [];
      const table = new ServiceTable((member) => reported.push(member));
      const names = ['a', 'b', 'c', 'd'];
      const reasons = () => names.map((name) => JSON.stringify(table.of(name), ['why']));
      for (const [i, { member, checks, isSound, load }] of steps.entries()) {
        const before = reasons();
        const offered = checks.map((isHealthy) => ({
          member,
          load,
          tags: {},
          isHealthy,
          ...(!isHealthy && { why: 'down' }),
        }));
        table.set(member, offered as ServiceInstance[], isSound);
        const latest = names.flatMap(
          (name) => steps.slice(0, i + 1).findLast((one) => one.member === name) ?? [],
        );
        const hasSound = latest.some((one) => one.isSound && one.checks.includes(true));
        expect(table.instances.map((one) => [one.member, one.load, one.isHealthy])).toEqual(
          latest.flatMap((one) =>
            one.checks.map((passes) => [
              one.member,
              one.load,
              passes && (one.isSound || !hasSound),
            ]),
          ),
        );
        expect(table.healthy).toBe(healthyIn(table.instances));
        expect(reported.splice(0)).toEqual(names.filter((_, at) => reasons()[at] !== before[at]));
      }
    }),
  );
});
