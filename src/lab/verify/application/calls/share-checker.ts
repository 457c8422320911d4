/**
 * Checks how many calls of a steady load get their results. What it expects follows from the loads
 * and the slots that were there, so it stays right when a scenario is shrunk.
 */
import type { WorldRun } from '../world-run.ts';
import type { History } from './history.ts';
import type { Instance } from './instance.ts';
import { demandOf } from './load.ts';
import type { Batch, Call } from './records.ts';

export class ShareChecker {
  readonly #run: WorldRun;
  readonly #history: History;
  readonly #judged = new Set<Batch>();

  constructor(run: WorldRun, history: History) {
    this.#run = run;
    this.#history = history;
  }

  /** Judges the loads that have ended. Returns true if one hasn't yet. */
  check(): boolean {
    const { batches } = this.#history;
    for (const batch of batches) {
      if (this.#run.now() < endOf(batch) || this.#judged.has(batch)) continue;
      this.#judged.add(batch);
      const all = batches.filter((one) => endOf(one) > batch.startMs);
      if (this.#isSteady(batch, all)) this.#judge(batch, all);
    }
    return this.#judged.size < batches.length;
  }

  /** True if the load is good and long, and only competes with plain calls for the same slots. */
  #isSteady({ calls, load, startMs }: Batch, all: readonly Batch[]): boolean {
    const [history, now] = [this.#history, this.#run.now()];
    const isGood = !load.poison && !load.cancelMs && load.workMs < load.timeoutMs;
    return (
      isGood &&
      calls.length >= CALLS_MIN &&
      Math.max(history.calmSinceMs(now), history.lastChangeMs(now)) < startMs &&
      all.every(
        ({ load: one }) => one.direct + one.items + one.declines === 0 && (!one.keys || one.poison),
      )
    );
  }

  #judge(batch: Batch, all: readonly Batch[]): void {
    const offered = this.#history.instances.filter((one) => one.isOffered(batch.startMs));
    const isSound = ({ defect }: Instance): boolean => (defect?.untilMs ?? 0) < batch.startMs;
    const workers = offered.filter(({ skill }) => skill === 'step');
    const planners = offered.filter((one) => one.skill === 'plan' && isSound(one));
    const slots = sum(workers.filter(isSound), (one) => one.slots);
    const lacksPlanners = sum(planners, (one) => one.slots) < 2 * slots;
    if (slots < SLOTS_MIN || (lacksPlanners && all.some(({ load }) => load.steps > 0))) return;
    const broken = offered.filter((one) => !isSound(one)).length;
    const demand = demandOf(batch.load);
    if (sum(all, ({ load }) => demandOf(load)) <= EASY * slots) {
      if (broken === 0) this.#checkLoss('good-calls', batch, GOOD_LOSS_MAX);
      else if (4 * broken <= workers.length)
        this.#checkLoss('broken-agent', batch, BROKEN_LOSS_MAX);
    } else if (broken === 0 && all.every(({ load }) => !load.poison && !load.cancelMs)) {
      const others = all.filter((one) => one !== batch);
      const isLight = demand <= (LIGHT * slots) / all.length;
      if (isLight && others.every(({ caller }) => caller !== batch.caller))
        this.#checkLoss('fair-share', batch, LIGHT_LOSS_MAX);
      const twins = all.filter(
        (one) => one.startMs === batch.startMs && endOf(one) === endOf(batch),
      );
      if (twins[0] === batch && sum(twins, ({ load }) => demandOf(load)) >= OVERLOAD * slots)
        this.#checkGoodput(batch, slots);
    }
  }

  #checkLoss(checker: string, { caller, calls }: Batch, shareMax: number): void {
    const lost = calls.filter(({ outcome }) => outcome !== 'ok').length;
    this.#run.mark(`load checked: ${checker}`);
    if (lost > shareMax * calls.length + CHANCE_LOSSES)
      this.#run.report(checker, caller, `${lost} of its ${calls.length} good calls are lost`);
  }

  /** Goodput is the share of the workers' time that goes into results that a caller gets. */
  #checkGoodput({ caller, load, startMs }: Batch, slots: number): void {
    const [fromMs, toMs] = [startMs + ONSET_TIMEOUTS * load.timeoutMs, startMs + load.forMs];
    if (toMs < fromMs + ONSET_TIMEOUTS * load.timeoutMs) return;
    const isUseful = (call: Call): boolean =>
      call.skill === 'step' && (call.parent?.call ?? call).outcome === 'ok';
    const usefulMs = sum(this.#history.calls.filter(isUseful), ({ run }) =>
      Math.max(0, Math.min(toMs, run!.endMs) - Math.max(fromMs, run!.startMs)),
    );
    const share = usefulMs / (slots * (toMs - fromMs));
    this.#run.mark('load checked: goodput');
    if (share < GOODPUT_MIN)
      this.#run.report('goodput', caller, `results take ${Math.round(100 * share)} % of the slots`);
  }
}

function endOf({ load, startMs }: Batch): number {
  return startMs + load.forMs + load.timeoutMs + SLACK_MS;
}

function sum<T>(all: readonly T[], valueOf: (one: T) => number): number {
  return all.reduce((total, one) => total + valueOf(one), 0);
}

/** With fewer calls or slots, chance decides. */
const CALLS_MIN = 20;
const SLOTS_MIN = 8;
const CHANCE_LOSSES = 2;
/** Demand, as a multiple of the slots or of one caller's share of them. */
const EASY = 0.75;
const OVERLOAD = 1.45;
const LIGHT = 0.5;
/** Time that the scheduler gets to notice an overload and clear its backlog, in timeouts. */
const ONSET_TIMEOUTS = 3;
const GOODPUT_MIN = 0.85;
const GOOD_LOSS_MAX = 0.01;
const BROKEN_LOSS_MAX = 0.08;
const LIGHT_LOSS_MAX = 0.15;
const SLACK_MS = 500;
