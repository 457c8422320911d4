/** Counters whose processes are down for a long time, or all at once. */
import { lastEntryMs } from '../application-scenario.ts';
import { ENDINGS, type CounterPlan } from './counter-plan.ts';

/** All processes end, while the last ones still count. They restart in another order. */
export function planOutage(plan: CounterPlan): void {
  plan.nowMs = Math.max(plan.nowMs, lastEntryMs(plan.nodes, plan.faults)) + SETTLE_MS;
  const lives = plan.runningAt(plan.nowMs);
  const type = plan.pick(['leave', ...ENDINGS] as const);
  const stepMs = plan.pick([0, 1000, 2000, 4000]);
  for (const life of plan.pickSome(lives, lives.length)) {
    plan.command(plan.nowMs, life.name, 'lock', `a ${plan.style()} 0`);
    plan.end(life, (plan.nowMs += stepMs) + plan.below(500), type);
  }
  plan.nowMs += type === 'leave' ? LEAVE_MS : 1000;
  for (const life of plan.pickSome(lives, lives.length)) {
    plan.restart(life, plan.nowMs);
    plan.command(plan.nowMs, life.name, 'lock', 'a awaited 0');
    plan.nowMs += plan.pick([plan.delay(1000), plan.below(Math.ceil(30_000 / lives.length))]);
  }
}

/** One of three listed servers is stopped for good. Later, one of the other two restarts. */
export function planMaintenance(plan: CounterPlan): void {
  const [stopped, crashed] = plan.pickSome(plan.lives, 2);
  plan.work(plan.nowMs);
  plan.end(stopped!, (plan.nowMs += 2 * SETTLE_MS), 'leave');
  plan.work((plan.nowMs += plan.between(15_000, 40_000)));
  plan.end(crashed!, (plan.nowMs += plan.delay(SETTLE_MS)), plan.pick(['crash', 'power-off']));
  plan.restart(crashed!, (plan.nowMs += 1 + plan.delay(SETTLE_MS)));
  plan.work(plan.nowMs);
}

/** Lets the members find each other again. */
const SETTLE_MS = 10_000;
/** Longer than a leave that waits for its calls. */
const LEAVE_MS = 8000;
