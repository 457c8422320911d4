/** The steps of the demo of a user's file. The simulator and real processes take the same ones. */
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import type { OwnDesign } from './own-design.ts';
import type { Views } from './views.ts';

export type StepName = 'converged' | 'spread' | 'detected' | 'rejoined' | 'halves' | 'healed';

export type DemoAction =
  | { readonly type: 'crash' | 'restart'; readonly node: string }
  | { readonly type: 'partition'; readonly groups: readonly (readonly string[])[] }
  | { readonly type: 'heal' }
  | {
      readonly type: 'command';
      readonly node: string;
      readonly command: 'write';
      readonly argument: string;
    };

export interface DemoStep {
  readonly name: StepName;
  /** The first step has none, because the nodes start by themselves. */
  readonly actions: readonly DemoAction[];
  /** Undefined if the file shows nothing by which to measure this step. */
  readonly isDone: ((views: Views) => boolean) | undefined;
}

/** Time from the end of a step to the next one. */
export const PAUSE_MS = 2000;
/** A step that takes longer counts as never done. */
export const STEP_MS_MAX = 120_000;
/** Precision of a predicted time. */
const TICK_MS = 10;

export function demoSteps({ hasMembers, hasValues }: OwnDesign, size: number): DemoStep[] {
  const names = Array.from({ length: size }, (_, i) => `n${i}`);
  const [last, half] = [names.at(-1)!, names.slice(0, size >> 1)];
  const write = (node: string, argument: string): DemoAction[] =>
    hasValues ? [{ type: 'command', node, command: 'write', argument }] : [];
  const isRight = (views: Views): boolean => views.running.size === size && !views.flaw;
  const isCutOff = (side: readonly string[]) => (views: Views) =>
    names.every((a) =>
      names.every((b) => side.includes(a) === side.includes(b) || !views.countsOn(a, b)),
    );
  const isSpread = (views: Views): boolean =>
    names.every((name) => views.running.get(name)?.values?.has('x'));
  const step = (name: StepName, actions: DemoAction[], isDone: DemoStep['isDone'] | false) => ({
    name,
    actions,
    isDone: isDone || undefined,
  });
  const split: DemoAction = { type: 'partition', groups: [half] };
  return [
    step('converged', [], hasMembers && isRight),
    ...(hasValues ? [step('spread', write('n0', 'x=A'), isSpread)] : []),
    step('detected', [{ type: 'crash', node: last }], hasMembers && isCutOff([last])),
    step('rejoined', [{ type: 'restart', node: last }], isRight),
    step(
      'halves',
      [split, ...write('n0', 'x=B'), ...write(last, 'x=C')],
      hasMembers && isCutOff(half),
    ),
    step('healed', [{ type: 'heal' }], isRight),
  ];
}

/** Simulates the demo on a loopback network. Returns the time of each step, or Infinity. */
export function predictDemo(
  design: OwnDesign,
  nodes: number,
  loss: number,
  seed: number,
): number[] {
  const run = design.open(parseScenario({ nodes, seed, network: { latency: 1, loss } }));
  let nowMs = 0;
  return demoSteps(design, nodes).map(({ actions, isDone = () => true }) => {
    const atMs = nowMs;
    for (const action of actions) run.add({ ...action, atMs });
    while (!isDone(run.runUntil(nowMs).views) && nowMs - atMs < STEP_MS_MAX) nowMs += TICK_MS;
    if (run.error !== undefined) throw run.error;
    const takenMs = isDone(run.views) ? nowMs - atMs : Infinity;
    nowMs += PAUSE_MS;
    return takenMs;
  });
}
