/** Counters with a referee, in which the members that have the last writes drop out in turn. */
import type { Life } from '../application-scenario.ts';
import { ENDINGS, type CounterPlan } from './counter-plan.ts';

/**
 * One member misses some writes. Then the others are cut off, at once or in turn, so that it must
 * lead: with the writes if it has become a copy meanwhile, and otherwise without a map.
 */
export function planTakeover(plan: CounterPlan): void {
  const [leader, ...rest] = plan.lives as [Life, ...Life[]];
  const [late, ...others] = plan.pickSome(rest, rest.length) as [Life, ...Life[]];
  const count = ({ name }: Life, key: string): void =>
    plan.command(plan.nowMs, name, 'lock', `${key} awaited 0`);
  const cutOff = (side: readonly Life[], forMs: number): void => {
    const [atMs, name] = [plan.nowMs, `cut-${plan.faults.length}`];
    plan.faults.push({ atMs, type: 'partition', groups: [side.map((one) => one.name)], name });
    plan.faults.push({ atMs: atMs + forMs, type: 'heal', name });
    for (const one of side) plan.command(atMs, one.name, 'lose-referee', `${forMs}`);
  };
  count(leader, 'b');
  plan.nowMs += 2000;
  const missedMs = plan.between(1500, 4000);
  cutOff([late], missedMs);
  count(leader, 'a');
  plan.nowMs += missedMs;
  cutOff(others, CUT_MS);
  count(leader, 'b');
  plan.nowMs += plan.pick([0, plan.between(300, 1000)]);
  cutOff([leader], CUT_MS);
  count(late, 'a');
}

/** A deploy starts new machines. It stops the old ones, and their disks, once locks are idle. */
export function planIdleDeploy(plan: CounterPlan): void {
  const old = plan.runningAt(plan.nowMs);
  for (let left = plan.between(1, 3); left > 0; left--) plan.addLife(plan.nowMs);
  plan.nowMs += STEP_MS;
  for (const { name } of old) plan.command(plan.nowMs, name, 'lock', `a ${plan.style()} 300`);
  plan.nowMs += STEP_MS;
  for (const life of old) plan.end(life, (plan.nowMs += STEP_MS), plan.pick(ENDINGS));
  plan.work((plan.nowMs += STEP_MS));
}

/** Outlasts a lease and a catch-up. */
const CUT_MS = 25_000;
/** Long enough to find a process gone, and to replace it as a copy. */
const STEP_MS = 15_000;
