/**
 * Random scenarios in which gateways call planners and workers. The commands are those of
 * `call-program.ts`.
 */
import { Xoshiro128 } from '../../../../core/index.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { CALM_MS, lastEntryMs, type ApplicationOptions } from '../application-scenario.ts';
import { CallPlan } from './call-plan.ts';
import { backlog, badNeighbors, brokenAgent, hogs, overload, recovery } from './steady-loads.ts';
import { storm } from './storm.ts';

/** The `design` of these scenarios, and their name in `sim search --faults`. */
export const CALLS = 'calls';

/**
 * With `nodes`, it's always a storm with that many workers.
 *
 * @param hasTurns see `CallPlan`. By default, half of the scenarios have them.
 */
export function callScenario(
  { seed, build, nodes }: ApplicationOptions,
  hasTurns: boolean = new Xoshiro128(seed, `${CALLS} variant`).float() < 0.5,
): Scenario {
  const plan = new CallPlan(new Xoshiro128(seed, CALLS));
  plan.hasTurns = hasTurns;
  const isStorm = nodes !== undefined || plan.chance(0.6);
  if (isStorm) storm(plan, nodes);
  else plan.pick(STEADY)(plan);
  // A slot is idle for a round trip after each call, which would distort the shares.
  const maxMs = isStorm ? plan.pick([2, 2, 20, 80]) : 2;
  const loss = isStorm && plan.chance(0.1) ? 0.05 : 0;
  return {
    version: 1,
    build,
    seed,
    design: CALLS,
    config: plan.chance(0.3) ? { leaveTimeoutMs: 2000 } : {},
    nodes: plan.nodes,
    network: { latency: { type: 'uniform', minMs: maxMs / 10, maxMs }, loss },
    faults: plan.faults.toSorted((a, b) => a.atMs - b.atMs),
    checks: [],
    untilMs: lastEntryMs(plan.nodes, plan.faults) + CALM_MS,
  };
}

const STEADY = [overload, overload, hogs, backlog, brokenAgent, badNeighbors, recovery];
