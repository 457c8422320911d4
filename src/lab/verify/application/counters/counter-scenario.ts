/**
 * Random scenarios in which processes count in the map under locks, singletons and jobs.
 *
 * Each one ends in a state in which locks must work: all cuts have healed, and every process that
 * the cluster may wait for has restarted.
 */
import { Xoshiro128 } from '../../../../core/index.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { overloadsOf, type OverloadOptions } from '../../search/overloads.ts';
import { CALM_MS, lastEntryMs, type ApplicationOptions } from '../application-scenario.ts';
import { planBusyMembers } from './busy-scenario.ts';
import { planIdleDeploy, planTakeover } from './copy-scenario.ts';
import { CounterPlan, WARM_MS } from './counter-plan.ts';
import { cutOffFastestClock, planEpisodes, planLostZone } from './episode-scenario.ts';
import { planMaintenance, planOutage } from './outage-scenario.ts';
import type { Setup } from './setup.ts';
import { planTransfers } from './transfer-scenario.ts';
import { SETTING } from './write-checker.ts';

/** The `design` of these scenarios, and their name in `sim search --faults`. */
export const COUNTERS = 'counters';

export function counterScenario(options: ApplicationOptions & OverloadOptions): Scenario {
  const { seed, build, nodes } = options;
  const plan = new CounterPlan(new Xoshiro128(seed, COUNTERS));
  const size = nodes ?? (plan.chance(0.03) ? plan.between(13, 40) : plan.pick(SIZES));
  plan.start(size);
  plan.command(WARM_MS / 2, plan.lives[0]!.name, 'put', SETTING);
  const story = plan.pick(storiesFor(size));
  story(plan, size);
  const lastMs = lastEntryMs(plan.nodes, plan.faults);
  for (const { name } of plan.pickSome(plan.runningAt(lastMs), 3)) {
    plan.command(lastMs, name, 'lock', 'a+b awaited 0');
    plan.command(lastMs + AUDIT_MS, name, 'audit');
  }
  // Only a fast network shows whom a write waits for.
  const maxMs = story === busyMembers ? 2 : plan.pick([1, 2, 2, 20, 80]);
  const loss = story === busyMembers ? 0 : plan.pick([0, 0, 0.02, 0.1]);
  const scenario: Scenario = {
    version: 1,
    build,
    seed,
    design: COUNTERS,
    config: plan.setup,
    nodes: plan.nodes,
    network: { latency: { type: 'uniform', minMs: maxMs / 10, maxMs }, loss },
    faults: plan.faults.toSorted((a, b) => a.atMs - b.atMs),
    checks: [],
    untilMs: lastMs + AUDIT_MS + CALM_MS,
  };
  // The other stories depend on their timing.
  const overloads = story === episodes ? overloadsOf(options) : undefined;
  const names = plan.nodes.map(({ name }) => name);
  const momentsMs = plan.faults.map(({ atMs }) => atMs);
  const place = { names, central: names.slice(0, 3), span: [WARM_MS, lastMs], momentsMs } as const;
  return overloads?.addTo(scenario, place) ?? scenario;
}

/** Chooses a setup, and adds faults and calls. */
type Story = (plan: CounterPlan, size: number) => void;

/** Larger clusters would only make the special stories take longer. */
function storiesFor(size: number): Story[] {
  if (size >= CENSUS_SIZE) return [episodes, lostZone, lostZone, lostZone];
  const stories = [episodes, episodes, episodes, episodes, episodes];
  if (size <= 7) stories.push(outage, outage);
  if (size >= 3 && size <= 5) stories.push(transfers, transfers, takeover, idleDeploy);
  if (size === 3) stories.push(maintenance);
  if (size >= 5 && size <= 7) stories.push(busyMembers);
  return stories;
}

const episodes: Story = (plan, size) => {
  plan.setup = { ...discovery(plan, size), ...plan.pick([{}, {}, ...DISKS]) };
  skewClocks(plan, plan.pick([0, 0, NEAR_SKEW_MS, FAR_SKEW_MS]));
  planEpisodes(plan, plan.between(1, 3));
  if (!plan.hasJobs) cutOffFastestClock(plan);
};

const outage: Story = (plan, size) => {
  const found = plan.pick([discovery(plan, size), plan.pick(REFEREES)]);
  plan.setup = { ...found, ...plan.pick([{}, ...DISKS]) };
  // Voters forget the leader's clock in a full restart, so an old disk could win over new writes.
  const forgetsClock = plan.setup.referee === undefined && plan.setup.disk !== undefined;
  skewClocks(plan, plan.pick([0, 0, forgetsClock ? NEAR_SKEW_MS : FAR_SKEW_MS]));
  if (plan.chance(0.3)) planEpisodes(plan, 1);
  else plan.work(plan.nowMs);
  planOutage(plan);
};

const lostZone: Story = (plan, size) => {
  plan.setup = { ...discovery(plan, size), ...plan.pick([{}, {}, ...DISKS]) };
  planLostZone(plan);
};

const transfers: Story = (plan) => {
  plan.setup = plan.pick<Setup>([{}, { referee: 'table' }]); // No crashed writer returns.
  skewClocks(plan, plan.pick([0, 0, 0, NEAR_SKEW_MS]));
  planTransfers(plan);
};

const takeover: Story = (plan) => {
  plan.setup = plan.pick(REFEREES);
  planTakeover(plan);
};

const idleDeploy: Story = (plan) => {
  plan.setup = { referee: 'table', ...plan.pick(DISKS) };
  planIdleDeploy(plan);
};

const maintenance: Story = (plan) => {
  plan.setup = { seedCount: 3, ...plan.pick([{}, ...DISKS]) };
  planMaintenance(plan);
};

const busyMembers: Story = (plan) => {
  plan.setup = plan.pick(REFEREES);
  planBusyMembers(plan);
};

function discovery(plan: CounterPlan, size: number): Setup {
  const seedCount = Math.min(size, plan.pick([1, 3, 12, 12]));
  return plan.pick([{}, { seedCount }, { seedCount }, ...REFEREES]);
}

function skewClocks(plan: CounterPlan, skewMs: number): void {
  plan.hasJobs = skewMs <= NEAR_SKEW_MS;
  for (const { name: node } of skewMs > 0 ? plan.lives : [])
    plan.faults.push({ atMs: 0, type: 'wall-jump', node, byMs: plan.between(-skewMs, skewMs) });
}

const SIZES = [2, 3, 3, 3, 3, 4, 5, 5, 5, 7, 9, 12];
/** Smaller clusters take no census. */
const CENSUS_SIZE = 33;
const REFEREES: readonly Setup[] = [{ referee: 'function' }, { referee: 'table' }];
const DISKS: readonly Setup[] = [{ disk: 'plain' }, { disk: 'durable' }, { disk: 'durable' }];
/** Jobs need clocks that agree within a second. */
const NEAR_SKEW_MS = 400;
/** The map needs clocks that agree within five minutes. */
const FAR_SKEW_MS = 120_000;
/** Lets the writes of a healed partition, and those of a late disk, spread first. */
const AUDIT_MS = 8000;
