/** Scenarios with calls of every kind, which cluster around deploys and faults. */
import type { Life } from '../application-scenario.ts';
import { WARM_MS, type CallPlan } from './call-plan.ts';
import type { Load } from './load.ts';

export function storm(plan: CallPlan, workers = plan.between(1, 4)): void {
  const check = plan.pick(['', ' check']);
  const keys = plan.hasTurns && plan.chance(0.6) ? ' keys' : '';
  const [step, planning] = [`step ${plan.pick([1, 2, 4])}${check}${keys}`, `plan 8${check}`];
  const lateMsMax = plan.hasTurns ? 25_000 : 8000;
  const lateMs = plan.chance(0.25) ? WARM_MS + plan.between(1000, lateMsMax) : 0;
  const hasPlanners = plan.chance(0.7);
  plan.start('gateway', 2);
  plan.start('worker', workers, hasPlanners ? [step] : [step, planning], 0, lateMs);
  if (hasPlanners) plan.start('planner', plan.between(1, 2), [planning]);
  plan.nowMs = WARM_MS;
  work(plan, WARM_MS + NEAR_MS);
  plan.nowMs += Math.max(NEAR_MS, lateMs - WARM_MS);
  for (let left = plan.between(1, 3); left > 0; left--) {
    const fromMs = plan.nowMs + NEAR_MS + plan.delay(10_000);
    const toMs = fromMs + plan.pick([plan.between(200, 4000), plan.between(8000, 25_000)]);
    work(plan, fromMs);
    plan.pick(STRIKES)(plan, plan.pick(plan.runningAt(fromMs)), fromMs, toMs);
    if (plan.chance(0.5)) work(plan, toMs);
    plan.nowMs = toMs + NEAR_MS;
  }
}

type Strike = (plan: CallPlan, victim: Life, fromMs: number, toMs: number) => void;

/** Replaces some or all processes of the victim's kind. Successors start before or after. */
const deploy: Strike = (plan, victim, fromMs, toMs) => {
  const kind = kindOf(victim);
  const peers = plan.runningAt(fromMs).filter((one) => kindOf(one) === kind);
  for (const life of plan.chance(0.5) ? [victim] : peers) {
    life.endMs = fromMs + plan.delay(500);
    plan.command(life.endMs, life.name, 'leave');
    plan.start(kind, 1, plan.skills.get(life.name), plan.pick([fromMs - 1000, fromMs, toMs]));
  }
};

const crash: Strike = (plan, victim, fromMs, toMs) => {
  const { name: node } = victim;
  victim.endMs = fromMs;
  const type = plan.pick(['crash', 'power-off'] as const);
  plan.faults.push({ atMs: fromMs, type, node }, { atMs: toMs, type: 'restart', node });
  plan.live(node, plan.skills.get(node)!, toMs);
};

const pause: Strike = (plan, { name: node }, fromMs, toMs) => {
  plan.faults.push({ atMs: fromMs, type: 'pause', node }, { atMs: toMs, type: 'resume', node });
};

const cut: Strike = (plan, victim, fromMs, toMs) => {
  const name = `cut-${plan.faults.length}`;
  const others = plan.runningAt(fromMs).flatMap((one) => (one === victim ? [] : [one.name]));
  const fault = plan.pick([
    { type: 'partition', groups: [[victim.name]] },
    { type: 'one-way-cut', from: [victim.name], to: others },
    { type: 'pair-cut', pairs: [[victim.name, plan.pick(others)]] },
  ] as const);
  plan.faults.push({ atMs: fromMs, ...fault, name }, { atMs: toMs, type: 'heal', name });
};

const sicken: Strike = (plan, _, fromMs, toMs) => {
  const { name } = plan.pick(ofKind(plan, 'worker', fromMs));
  const defect = plan.pick(['', plan.hasTurns ? 'decline' : '', 'fail', 'stall', 'hang']);
  if (defect === '') plan.command(fromMs, name, 'sick', `${toMs - fromMs}`);
  else plan.command(fromMs, name, 'defect', `${defect} ${toMs - fromMs}`);
};

/** A gateway freezes while it gets a turn, and another one takes that worker's slots. */
const missTurn: Strike = (plan, _, fromMs) => {
  const [late, other] = plan.pickSome(ofKind(plan, 'gateway', fromMs), 2) as [Life, Life];
  plan.load(fromMs, late, { workMs: 100 });
  pause(plan, late, fromMs + 1, fromMs + 1800);
  plan.load(fromMs + 1100, other, { burst: 4, direct: 1, workMs: 8000 });
};

/** A reader freezes in mid-stream, often until it has been declared dead. */
const freezeReader: Strike = (plan, _, fromMs, toMs) => {
  const reader = plan.pick(ofKind(plan, 'gateway', fromMs));
  plan.load(fromMs - 1000, reader, { items: 100, workMs: 200, timeoutMs: 60_000 });
  pause(plan, reader, fromMs, toMs);
  // A frozen machine loses its packets too.
  if (plan.chance(0.5)) cut(plan, reader, fromMs, toMs);
};

/** Calls wait at a worker's slots when it begins to leave. */
const deployBusy: Strike = (plan, _, fromMs, toMs) => {
  const gateway = plan.pick(ofKind(plan, 'gateway', fromMs));
  plan.load(fromMs - 500, gateway, { burst: 6, direct: 1, workMs: 4000 });
  deploy(plan, plan.pick(ofKind(plan, 'worker', fromMs)), fromMs, toMs);
};

const STRIKES = [deploy, deploy, deployBusy, crash, pause, freezeReader, cut, sicken, missTurn];

/** Adds a few short loads that begin before this time. */
function work(plan: CallPlan, aroundMs: number): void {
  for (let left = plan.between(2, 4); left > 0; left--) {
    const atMs = aroundMs - plan.delay(NEAR_MS);
    const gateways = ofKind(plan, 'gateway', atMs);
    if (gateways.length === 0) continue;
    const base = {
      timeoutMs: plan.pick([2000, 10_000, 10_000, 30_000]),
      steps: plan.pick([0, 0, 1, 3]),
      keys: plan.pick([0, 0, 5]),
      cancelMs: plan.chance(0.15) ? 1 + plan.delay(3000) : 0,
      poison: Number(plan.chance(0.1)),
    };
    const gateway = plan.pick(gateways);
    const load = { ...base, ...plan.pick(SHAPES)(plan) };
    plan.load(atMs, gateway, plan.hasTurns ? withTurns(plan, load) : load);
  }
}

function withTurns(plan: CallPlan, load: Partial<Load>): Partial<Load> {
  if (load.direct) return load;
  const idle = { idleMs: plan.pick([2000, 10_000]), timeoutMs: plan.pick([0, 0, 30_000]) };
  // Long streams, and readers that take longer than `idleMs` for one window.
  const long = plan.pick([{}, { items: 40, workMs: 700 }, { items: 2000, workMs: 0, readMs: 15 }]);
  return {
    ...load,
    keys: plan.pick([0, 1, 2, 5]),
    declines: plan.pick([0, 0, 0, 1, 3, 8]),
    follows: plan.below(2),
    ...(load.items && plan.chance(0.7) && { ...idle, ...long }),
  };
}

const trickle = (plan: CallPlan): Partial<Load> => ({
  forMs: 4000,
  perSecond: 3,
  workMs: plan.pick([0, 5, 100, 500]),
  spread: 0.5,
});

const burst = (plan: CallPlan): Partial<Load> => ({
  burst: plan.between(2, 8),
  workMs: plan.pick([5, 1000, 4000]),
  ...(plan.chance(0.3) && { direct: 1, steps: 0, keys: 0 }),
});

const stream = (plan: CallPlan): Partial<Load> => ({
  ...plan.pick([
    { items: 60, workMs: 100 },
    { items: 60, workMs: 200, itemBytes: 8000 },
    { items: 40, itemBytes: 20_000 },
    { items: plan.pick([1, 3, 1500]) },
  ]),
  burst: plan.between(1, 2),
  readMs: plan.pick([0, 0, 10]),
  stallMs: plan.pick([0, 0, 0, 3000, 12_000]),
  breakAt: plan.pick([0, 0, 0, 1, 30]),
});

const SHAPES = [trickle, trickle, burst, stream, stream];

function ofKind(plan: CallPlan, kind: string, atMs: number): Life[] {
  return plan.runningAt(atMs).filter((one) => kindOf(one) === kind);
}

function kindOf({ name }: Life): string {
  return name.split('-')[0]!;
}

const NEAR_MS = 2000;
