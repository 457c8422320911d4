/** Counters beside older members that take no locks, and whose event loops are mostly blocked. */
import type { CounterPlan } from './counter-plan.ts';

/** Adds the faults and calls to a plan with at least four running processes. */
export function planBusyMembers(plan: CounterPlan): void {
  // The oldest member is usually the lock leader. With the two youngest, it has enough copies.
  const busy = plan.lives.slice(1, -2);
  const users = plan.lives.filter((one) => !busy.includes(one));
  for (const { name } of users) plan.command(plan.nowMs, name, 'lock', 'a awaited 0');
  const fromMs = plan.nowMs + 5000;
  for (const { name } of users) plan.command(fromMs, name, 'pace', `${name} awaited 0`);
  for (const { name: node } of busy) {
    for (let i = 0, atMs = fromMs + plan.below(PERIOD_MS); i < PAUSES; i++, atMs += PERIOD_MS)
      plan.faults.push(
        { atMs, type: 'pause', node },
        { atMs: atMs + BUSY_MS, type: 'resume', node },
      );
  }
}

const BUSY_MS = 2000;
const PERIOD_MS = 2200;
const PAUSES = 8;
