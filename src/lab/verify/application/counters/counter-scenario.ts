/**
 * Random scenarios in which processes count in the map under locks, singletons and jobs. Calls
 * cluster around faults, and faults prefer a holder or one of the oldest members.
 *
 * The commands are those of `counter-program.ts`.
 */
import { Xoshiro128 } from '../../../../core/index.ts';
import type { Fault } from '../../../../sim/faults/fault.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { CALM_MS, disturb, lastEntryMs, Plan } from '../application-scenario.ts';
import type { ApplicationOptions, Life } from '../application-scenario.ts';
import { planTransfers } from './transfer-scenario.ts';

/** The `design` of these scenarios, and their name in `sim search --faults`. */
export const COUNTERS = 'counters';

export function counterScenario({ seed, build, nodes }: ApplicationOptions): Scenario {
  const plan = new Plan(new Xoshiro128(seed, COUNTERS));
  const size = nodes ?? (plan.chance(0.05) ? plan.between(13, 40) : plan.pick(SIZES));
  for (let i = 0; i < size; i++) plan.addLife(20 * i);
  if (plan.chance(0.2)) skewClocks(plan);
  plan.nowMs = WARM_MS;
  plan.moments.length = 0;
  const isTransfer = new Xoshiro128(seed, 'transfers').float() < TRANSFER_SHARE;
  if (isTransfer && size >= 3 && size <= TRANSFER_SIZE_MAX) planTransfers(plan);
  else planEpisodes(plan);
  const lastMs = lastEntryMs(plan.nodes, plan.faults);
  for (const { name } of plan.pickSome(plan.runningAt(lastMs), 3))
    plan.command(lastMs, name, 'lock', 'a+b awaited 0');
  const maxMs = plan.pick([1, 2, 2, 20, 80]);
  const loss = plan.pick([0, 0, 0.02, 0.1]);
  return {
    version: 1,
    build,
    seed,
    design: COUNTERS,
    config: { hasReferee: plan.chance(0.5) },
    nodes: plan.nodes,
    network: { latency: { type: 'uniform', minMs: maxMs / 10, maxMs }, loss },
    faults: plan.faults.toSorted((a, b) => a.atMs - b.atMs),
    checks: [],
    untilMs: lastMs + CALM_MS,
  };
}

function planEpisodes(plan: Plan): void {
  for (let left = plan.between(1, 4); left > 0; left--) episode(plan);
  if (plan.chance(0.3)) disturb(plan);
  if (plan.chance(0.3)) visit(plan);
}

function skewClocks(plan: Plan): void {
  for (const { name: node } of plan.lives)
    plan.faults.push({ atMs: 0, type: 'wall-jump', node, byMs: plan.between(-SKEW_MS, SKEW_MS) });
}

/** One or two faults, with calls around their start and their end. */
function episode(plan: Plan): void {
  const atMs = (plan.nowMs += NEAR_MS + plan.delay(20_000));
  const running = plan.runningAt(atMs);
  const holder = plan.pick(running);
  call(plan, atMs - plan.delay(400), holder.name, plan.pick([0, 50, 1000, 1000]));
  work(plan, atMs);
  for (let left = plan.pick([1, 1, 2]); left > 0; left--) {
    const victim = plan.pick([holder, running[0]!, plan.pick(running.slice(0, 3))]);
    const fromMs = atMs + plan.delay(1000);
    const toMs = fromMs + plan.pick([plan.between(200, 4000), plan.between(8000, 25_000)]);
    if (victim.endMs < Infinity) continue;
    plan.pick(STRIKES)(plan, victim, fromMs, toMs);
    plan.moments.push(fromMs, toMs);
    work(plan, toMs);
    if (plan.chance(0.7)) plan.nowMs = Math.max(plan.nowMs, toMs);
  }
  plan.moments.push(atMs);
}

type Strike = (plan: Plan, victim: Life, fromMs: number, toMs: number) => void;

/** A process that leaves is replaced. One that is killed may also restart. */
const replace: Strike = (plan, victim, fromMs, toMs) => {
  const { name: node } = victim;
  const type = plan.pick(['leave', 'crash', 'crash', 'power-off'] as const);
  if (plan.runningAt(Number.MAX_VALUE).length < 2) return;
  victim.endMs = fromMs;
  if (type === 'leave') plan.command(fromMs, node, type);
  else plan.faults.push({ atMs: fromMs, type, node });
  const startMs = plan.pick([fromMs + 1 + plan.delay(500), toMs]);
  if (type === 'leave' || plan.chance(0.5)) return void plan.addLife(startMs);
  plan.faults.push({ atMs: startMs, type: 'restart', node });
  plan.lives.push({ name: node, startMs, endMs: Infinity });
};

/** Another process waits for a lock that the victim holds. */
const pause: Strike = (plan, { name: node }, fromMs, toMs) => {
  plan.faults.push({ atMs: fromMs, type: 'pause', node }, { atMs: toMs, type: 'resume', node });
  plan.command(fromMs - 500, node, 'lock', `overrun ${plan.pick(STYLES)} 1000`);
  plan.command(fromMs, plan.pick(plan.lives).name, 'lock', 'overrun awaited 0');
};

const cut: Strike = (plan, { name: node }, fromMs, toMs) => {
  const name = `cut-${plan.faults.length}`;
  const others = plan.runningAt(fromMs).flatMap((one) => (one.name === node ? [] : [one.name]));
  const some = plan.pickSome(others, plan.below(others.length));
  // The oldest member is usually the lock leader.
  const side = [node, ...plan.pick([[], others.slice(0, 1), others.slice(0, 1), some])];
  const pairs = some.map((other) => [node, other] as const);
  const fault = plan.pick<Fault>([
    { type: 'partition', groups: [side], name },
    { type: 'partition', groups: [side], name },
    some.length > 0 ? { type: 'pair-cut', pairs, name } : { type: 'udp-cut', name },
  ]);
  plan.faults.push({ atMs: fromMs, ...fault }, { atMs: toMs, type: 'heal', name });
  if (fault.type !== 'partition' || plan.chance(0.3)) return;
  // Otherwise a leader with a referee would stay the leader.
  for (const one of side) plan.command(fromMs, one, 'lose-referee', `${toMs - fromMs}`);
};

const STRIKES = [replace, replace, pause, cut, cut];

/** Adds calls of several processes around a time, and one job. */
function work(plan: Plan, aroundMs: number): void {
  for (let left = CALLS; left > 0; left--) {
    const atMs = aroundMs + plan.pick([-1, 1]) * plan.delay(NEAR_MS);
    const running = plan.runningAt(atMs);
    if (running.length > 0) call(plan, atMs, plan.pick(running).name);
  }
  const dueMs = aroundMs - plan.delay(500);
  for (const atMs of [dueMs, dueMs + 500 + plan.delay(NEAR_MS)]) {
    const argument = `job ${plan.pick(STYLES)} ${atMs === dueMs ? 600 : 0}`;
    for (const { name } of plan.pickSome(plan.runningAt(atMs), 2))
      plan.command(atMs, name, 'job', argument);
  }
}

function call(plan: Plan, atMs: number, node: string, workMs = plan.pick(WORK_MS)): void {
  const command = plan.pick(['lock', 'lock', 'lock', 'acquire', 'singleton']);
  const names = command === 'singleton' ? 'single' : plan.pick(['a', 'a', 'a', 'b', 'a+b', node]);
  plan.command(atMs, node, command, `${names} ${plan.pick(STYLES)} ${workMs}`);
}

/** Adds a script that counts and leaves. */
function visit(plan: Plan): void {
  const atMs = plan.near();
  const node = plan.add('script', atMs, { guest: true });
  plan.command(atMs, node, 'lock', `a ${plan.pick(STYLES)} 0`);
  plan.command(atMs, node, 'leave');
}

const SIZES = [3, 3, 3, 4, 5, 5, 7, 9, 12];
/** Share of the scenarios that interrupt transfers. Larger clusters would only take longer. */
const TRANSFER_SHARE = 0.2;
const TRANSFER_SIZE_MAX = 5;
const STYLES = ['awaited', 'awaited', 'unawaited', 'prompt', 'large', 'many', 'delete'];
/** Time between the read and the write of a holder. */
const WORK_MS = [0, 0, 0, 5, 50, 300];
const CALLS = 6;
const NEAR_MS = 3000;
/** A process becomes a voter after 10 s. */
const WARM_MS = 12_000;
/** Jobs need clocks that agree within a second. */
const SKEW_MS = 400;
