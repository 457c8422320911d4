/** Counters whose calls cluster around faults, which prefer a holder or an old member. */
import { OUTAGE_MIN } from '../../../../membership/mass-failure/merge.ts';
import type { Fault } from '../../../../sim/faults/fault.ts';
import { disturb, lastEntryMs, type Life } from '../application-scenario.ts';
import { ENDINGS, NEAR_MS, type CounterPlan } from './counter-plan.ts';
import { isOneMachine } from './setup.ts';

/** Adds the faults and calls to a plan whose processes are running. */
export function planEpisodes(plan: CounterPlan, count: number): void {
  for (let left = count; left > 0; left--) episode(plan);
  if (plan.chance(0.3)) disturb(plan);
  if (plan.chance(0.3)) visit(plan);
  if (!isOneMachine(plan.setup)) return;
  // On one machine, a refused connection proves that a process has ended.
  for (const [index, fault] of plan.faults.entries())
    if (fault.type === 'partition') plan.faults[index] = { ...fault, mode: 'drop' };
}

/** So many processes lose power or are cut off that the others take a census, and count on. */
export function planLostZone(plan: CounterPlan): void {
  const fromMs = (plan.nowMs += NEAR_MS);
  const toMs = fromMs + plan.between(2000, 30_000);
  const lost = plan.pickSome(plan.lives, plan.between(OUTAGE_MIN, plan.lives.length - 2));
  const names = lost.map(({ name }) => name);
  plan.call(fromMs - plan.delay(400), names[0]!, plan.pick([0, 1000]));
  if (plan.chance(0.5)) partition(plan, names, fromMs, toMs, 'drop');
  else
    for (const life of lost.filter((one) => mayEnd(plan, one))) {
      plan.end(life, fromMs, 'power-off');
      plan.restart(life, toMs + plan.delay(NEAR_MS));
    }
  for (const atMs of [fromMs, plan.between(fromMs, toMs), toMs]) plan.work(atMs);
  plan.nowMs = toMs + NEAR_MS;
}

/** The holder with the latest stamps is cut off during its write, and others count on. */
export function cutOffFastestClock(plan: CounterPlan): void {
  const fromMs = lastEntryMs(plan.nodes, plan.faults) + NEAR_MS;
  const toMs = fromMs + plan.between(15_000, 25_000);
  const running = plan.runningAt(fromMs).map(({ name }) => name);
  const { node } = plan.faults
    .filter((fault) => fault.type === 'wall-jump')
    .reduce((a, b) => (a.byMs > b.byMs ? a : b));
  const name = 'fast-clock';
  plan.command(fromMs - 1000, node, plan.pick(['lock', 'acquire']), 'fast awaited 1500');
  plan.faults.push({ atMs: fromMs, type: 'partition', groups: [[node]], name });
  plan.faults.push({ atMs: toMs, type: 'heal', name });
  plan.command(fromMs, node, 'lose-referee', `${toMs - fromMs}`);
  plan.command(fromMs, plan.pick(running), 'lock', 'fast awaited 0');
}

/** One or two faults, with calls around their start and their end. */
function episode(plan: CounterPlan): void {
  const atMs = (plan.nowMs += NEAR_MS + plan.delay(20_000));
  const running = plan.runningAt(atMs);
  plan.moments.push(atMs);
  if (running.length === 0) return;
  const holder = plan.pick(running);
  plan.call(atMs - plan.delay(400), holder.name, plan.pick([0, 50, 1000, 1000]));
  plan.work(atMs);
  if (plan.chance(0.3)) overstay(plan, atMs, plan.pick(running));
  for (let left = plan.pick([1, 1, 2]); left > 0; left--) {
    const victim = plan.pick([holder, running[0]!, plan.pick(running.slice(0, 3))]);
    const fromMs = atMs + plan.delay(1000);
    const toMs = fromMs + plan.pick([plan.between(200, 4000), plan.between(8000, 25_000)]);
    if (victim.endMs < Infinity) continue;
    plan.pick(STRIKES)(plan, victim, fromMs, toMs);
    plan.moments.push(fromMs, toMs);
    plan.work(toMs);
    if (plan.chance(0.7)) plan.nowMs = Math.max(plan.nowMs, toMs);
  }
}

/** Work goes on past its `holdMsMax` or the end of its singleton, while another process waits. */
function overstay(plan: CounterPlan, atMs: number, { name }: Life): void {
  const command = plan.pick(['acquire', 'acquire', 'lock', 'last-tick', 'last-tick']);
  const workMs = plan.between(500, 6000);
  const task = `${plan.style()} ${workMs}`;
  const { name: next } = plan.pick(plan.runningAt(atMs));
  if (command === 'last-tick') {
    plan.command(atMs, name, command, `single ${task}`);
    plan.command(atMs + 100, next, 'singleton', 'single awaited 0');
  } else {
    plan.command(atMs, name, command, `limited ${task} ${Math.ceil(workMs / 4)}`);
    plan.command(atMs + 100, next, 'lock', 'limited awaited 0');
  }
}

type Strike = (plan: CounterPlan, victim: Life, fromMs: number, toMs: number) => void;

/** A process ends, and restarts or is replaced. */
const replace: Strike = (plan, victim, fromMs, toMs) => {
  if (!mayEnd(plan, victim)) return;
  const type = plan.pick(ENDINGS);
  plan.end(victim, fromMs, type);
  const startMs = plan.pick([fromMs + 1 + plan.delay(500), toMs]);
  if (plan.needsRestarts || (type !== 'leave' && plan.chance(0.5))) plan.restart(victim, startMs);
  else plan.addLife(startMs);
};

/** A sole seed that restarts out of reach can't tell that from a first start. */
function mayEnd(plan: CounterPlan, { name }: Life): boolean {
  return plan.setup.seedCount !== 1 || name !== plan.nodes[0]!.name;
}

/** Another process waits for a lock that the victim holds. */
const pause: Strike = (plan, { name: node }, fromMs, toMs) => {
  plan.faults.push({ atMs: fromMs, type: 'pause', node }, { atMs: toMs, type: 'resume', node });
  const command = plan.pick(['lock', 'acquire', 'last-tick']);
  const [name, next] = command === 'last-tick' ? ['single', 'singleton'] : ['overrun', 'lock'];
  plan.command(fromMs - 200, node, command, `${name} ${plan.style()} 1000`);
  plan.command(fromMs, plan.pick(plan.lives).name, next, `${name} awaited 0`);
};

const cut: Strike = (plan, { name: node }, fromMs, toMs) => {
  const others = plan.runningAt(fromMs).flatMap((one) => (one.name === node ? [] : [one.name]));
  const some = plan.pickSome(others, plan.below(others.length + 1));
  // The oldest member is usually the lock leader.
  const side = [node, ...plan.pick([[], [], others.slice(0, 1), some.slice(1)])];
  if (plan.chance(0.75)) return partition(plan, side, fromMs, toMs);
  const name = `cut-${plan.faults.length}`;
  const pairs = some.map((other) => [node, other] as const);
  const fault: Fault =
    some.length > 0 ? { type: 'pair-cut', pairs, name } : { type: 'udp-cut', name };
  plan.faults.push({ atMs: fromMs, ...fault }, { atMs: toMs, type: 'heal', name });
};

const restartBehindCut: Strike = (plan, victim, fromMs, toMs) => {
  partition(plan, [victim.name], fromMs, toMs);
  if (!mayEnd(plan, victim)) return;
  const endMs = fromMs + plan.delay((toMs - fromMs) / 2);
  const startMs = endMs + 1 + plan.delay(500);
  plan.end(victim, endMs, plan.pick(['crash', 'power-off']));
  plan.restart(victim, startMs);
  plan.call(startMs + plan.delay(NEAR_MS), victim.name);
};

const STRIKES = [replace, replace, replace, pause, pause, cut, cut, cut, cut, restartBehindCut];

/** Both sides go on writing. The first process of `side` is in the middle of a count. */
function partition(
  plan: CounterPlan,
  side: string[],
  fromMs: number,
  toMs: number,
  mode = plan.pick(['drop', 'reject'] as const),
): void {
  const name = `cut-${plan.faults.length}`;
  plan.faults.push({ atMs: fromMs, type: 'partition', groups: [side], mode, name });
  plan.faults.push({ atMs: toMs, type: 'heal', name });
  plan.command(fromMs - 200, side[0]!, plan.pick(['lock', 'acquire']), `cut ${plan.style()} 300`);
  for (const node of [side[0]!, plan.pick(plan.lives).name, plan.pick(plan.lives).name]) {
    plan.command(plan.between(fromMs, toMs), node, 'lock', 'cut awaited 0');
    plan.command(plan.between(fromMs, toMs), node, 'put', `plain/${plan.faults.length}`);
  }
  // A leader that keeps its referee stays the leader.
  if (plan.setup.referee === undefined || plan.chance(0.4)) return;
  for (const one of side) plan.command(fromMs, one, 'lose-referee', `${toMs - fromMs}`);
}

/** Adds a script that counts and leaves. */
function visit(plan: CounterPlan): void {
  const atMs = plan.near();
  const node = plan.add('script', atMs, { guest: true });
  plan.command(atMs, node, 'lock', `a ${plan.style()} 0`);
  plan.command(atMs, node, 'leave');
}
