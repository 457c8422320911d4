/** The facts of a scenario that warnings need. Saved results keep them instead of the scenario. */
import { churnsOf } from '../../sim/scenario/churn.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { expandTimeline, isChurn, startsOf } from '../../sim/scenario/timeline.ts';
import type { ShareDraw, TimelineEntry } from '../../sim/scenario/timeline.ts';

export interface Setup {
  /** Time of the first fault or command that needs a formed cluster. */
  readonly firstChangeMs?: number;
  /** How long the shortest churn runs before the lists are measured. */
  readonly warmUpMs?: number;
  /** Set if the timeline goes on after the run. */
  readonly cut?: { readonly endMs: number; readonly untilMs: number };
  /** Shares that rounding to whole nodes changed much, or that hit no node. */
  readonly rounded?: readonly ShareDraw[];
}

/** Faults and commands with an effect that is measured at the other nodes. */
const NEEDS_CLUSTER =
  /^(crash|power-off|pause|partition|(one-way|pair)-cut|leave|publish(-many)?)$/;
/** Relative to the share. */
const ROUNDING_MAX = 0.1;

/** @param scenario as parsed, because a drawn one has lost its shares */
export function setupOf(scenario: Scenario): Setup {
  const { untilMs } = scenario;
  const entries = (scenario.timeline ?? []) as readonly TimelineEntry[];
  const rounded = new Map<number, ShareDraw>();
  const drawn = expandTimeline(entries, scenario, [], (draw) => {
    const { count, running, share } = draw;
    if (count === 0 || Math.abs(count / running / share - 1) > ROUNDING_MAX)
      rounded.set(share, draw);
  });
  const faults = [...drawn, ...scenario.faults];
  const churns = scenario.churnPeriods ?? churnsOf(entries, scenario, []);
  const changes = faults.filter((one) =>
    NEEDS_CLUSTER.test(one.type === 'command' ? one.command : one.type),
  );
  const firstMs = least([...changes.map(({ atMs }) => atMs), ...churns.map((one) => one.fromMs)]);
  const endMs = [
    ...faults.map(({ atMs }) => atMs),
    ...entries.filter(isChurn).map((entry) => startsOf(entry).at(-1)! + (entry.forMs ?? 0)),
  ].reduce((a, b) => Math.max(a, b), 0);
  return {
    ...(firstMs < Infinity && { firstChangeMs: firstMs }),
    ...(churns.length > 0 && { warmUpMs: least(churns.map((one) => one.toMs - one.fromMs)) / 2 }),
    ...(endMs > untilMs && { cut: { endMs, untilMs } }),
    ...(rounded.size > 0 && { rounded: [...rounded.values()] }),
  };
}

function least(values: readonly number[]): number {
  return values.reduce((a, b) => Math.min(a, b), Infinity);
}
