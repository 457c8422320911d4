/** Scenarios without faults, whose loads last long enough for `ShareChecker`. */
import { WARM_MS, type CallPlan } from './call-plan.ts';

/** Gateways ask for up to ten times what the workers can do. */
export function overload(plan: CallPlan): void {
  const steps = plan.pick([0, 0, 2, 3, 3]);
  const timeoutMs = plan.pick([1000, 1000, 3000, 8000]);
  const share = steps === 0 ? plan.pick([0.2, 0.4, 0.6]) : plan.pick([0.1, 0.13]);
  const [workMs, spread] = [share * timeoutMs, share > 0.4 ? 0 : plan.pick([0, 0.5])];
  plan.start('worker', 2, ['step 4']);
  if (steps > 0) plan.start('planner', plan.between(1, 3), [`plan ${plan.pick([16, 64, 1000])}`]);
  const gateways = plan.start('gateway', plan.between(1, 3));
  const demand = (8 * plan.pick([1.5, 2, 2, 4, 10])) / gateways.length;
  const perSecond = (1000 * demand) / (Math.max(1, steps) * workMs);
  const forMs = (share > 0.2 ? 20 : 8) * timeoutMs;
  for (const one of gateways)
    plan.load(WARM_MS, one, { forMs, perSecond, timeoutMs, workMs, spread, steps });
}

/** Patient gateways overload the workers, and then one with a short timeout makes a few calls. */
export function hogs(plan: CallPlan): void {
  const work = { workMs: 1000, spread: 0.5 };
  const timeoutMs = plan.pick([10_000, 20_000]);
  plan.start('worker', 2, ['step 4']);
  const gateways = plan.start('gateway', plan.between(1, 2));
  const heavy = { ...work, perSecond: 16 / gateways.length, timeoutMs };
  for (const one of gateways) plan.load(WARM_MS, one, { ...heavy, forMs: 2 * timeoutMs + 35_000 });
  const light = { ...work, forMs: 30_000, perSecond: 1, timeoutMs: 3000 };
  plan.load(WARM_MS + 2 * timeoutMs, plan.start('gateway', 1)[0]!, light);
}

/** One gateway makes hundreds of patient calls together, and another one makes a few. */
export function backlog(plan: CallPlan): void {
  const work = { workMs: 500, spread: 0.5 };
  plan.start('worker', 2, ['step 4']);
  const [heavy, light] = plan.start('gateway', 2);
  plan.load(WARM_MS, heavy!, { ...work, burst: 400, timeoutMs: 40_000 });
  plan.load(WARM_MS + 1000, light!, { ...work, forMs: 20_000, perSecond: 1.5, timeoutMs: 3000 });
}

/** One of four workers breaks under a load that the others can handle. */
export function brokenAgent(plan: CallPlan): void {
  const [broken] = plan.start('worker', 4, [`step ${plan.pick([4, 8, 32])}`]);
  const steps = plan.pick([0, 0, 1]);
  if (steps > 0) plan.start('planner', 1, ['plan 256']);
  const gateways = plan.start('gateway', plan.between(1, 3));
  const bySignal = Number(plan.hasTurns);
  const perSecond = plan.pick([4, 6]) / gateways.length;
  const load = { forMs: 70_000, perSecond, timeoutMs: 3000, workMs: 500, steps, bySignal };
  for (const one of gateways) plan.load(WARM_MS, one, load);
  const defect = `${plan.pick(['fail', 'stall', 'hang'])} ${load.forMs}`;
  plan.command(WARM_MS + plan.below(3000), broken!.name, 'defect', defect);
}

/** A good load shares the workers with poisonous, impatient or cancelling calls. */
export function badNeighbors(plan: CallPlan): void {
  const workers = plan.pick([2, 4]);
  plan.start('worker', workers, [`step ${16 / workers}`]);
  const [good] = plan.start('gateway', 1);
  const load = { forMs: 30_000, workMs: 2000 };
  plan.load(WARM_MS + plan.pick([0, 5000]), good!, { ...load, perSecond: 5, timeoutMs: 5000 });
  const bad = plan.pick([
    { poison: 1 },
    { poison: 1, keys: 1 },
    { timeoutMs: 200 },
    { cancelMs: 200 },
  ]);
  const others = plan.chance(0.5) ? [good!] : plan.start('gateway', plan.between(1, 3));
  const perSecond = (bad.poison ? 20 : 9) / others.length;
  for (const one of others) plan.load(WARM_MS, one, { ...load, ...bad, forMs: 35_000, perSecond });
}

/** One worker sees failures or cancels, perhaps beside a long call. Later, all slots are needed. */
export function recovery(plan: CallPlan): void {
  const slots = plan.pick([4, 8]);
  const workers = plan.start('worker', 2, [`step ${slots}`]);
  const gateways = plan.start('gateway', 2);
  const gateway = gateways[0]!;
  const short = { burst: 2 * slots, workMs: 200 };
  const long = { burst: plan.pick([1, 4]), workMs: 25_000, timeoutMs: 30_000 };
  plan.load(WARM_MS, gateway, plan.pick([short, long]));
  if (plan.chance(0.5)) {
    plan.command(WARM_MS + 500, workers[0]!.name, 'defect', 'fail 1000');
    plan.load(WARM_MS + 600, gateway, short);
  } else {
    const bad = plan.pick([{ cancelMs: 100 }, { poison: 1 }]);
    const aim = plan.pick([
      { forMs: 9000, perSecond: 3, keys: 1 },
      { burst: 4, direct: 1 },
    ]);
    plan.load(WARM_MS + 500, plan.pick(gateways), { ...aim, ...bad, workMs: 1000 });
  }
  const burst = { burst: 2 * slots, workMs: 12_000, timeoutMs: 30_000 };
  plan.load(WARM_MS + plan.pick([3000, 10_000, 40_000]), gateway, burst);
}
