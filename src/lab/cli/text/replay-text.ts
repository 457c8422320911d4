import type { Replay, ReplayResult } from '../../../sim/scenario/replay.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { english, type SimTexts } from './english.ts';
import { faultText } from './fault-text.ts';

/** `3 nodes, 2 faults, 1 command, 60 s` */
export function scenarioText(
  { nodes, faults, untilMs }: Pick<Scenario, 'nodes' | 'faults' | 'untilMs'>,
  texts: SimTexts = english,
): string {
  const size = typeof nodes === 'number' ? nodes : nodes.length;
  const commands = faults.filter(({ type }) => type === 'command').length;
  return texts.scenario(size, faults.length - commands, commands, Math.round(untilMs / 1000));
}

/** The scenario with its faults, then the result of the replay. */
export function replayLines(replay: Replay, { isSame, builds, outcome }: ReplayResult): string[] {
  const { scenario, traceHash } = replay;
  const lines = [
    `${scenario.design}, ${scenarioText(scenario)}, seed ${scenario.seed}`,
    ...faultLines(scenario),
    isSame
      ? `trace ${outcome.traceHash}, as recorded`
      : `trace ${outcome.traceHash}, but ${traceHash} was recorded`,
  ];
  if (builds !== undefined) {
    const { recorded, running } = builds;
    lines.push(`recorded by ${recorded}, replayed by ${running}: traces may differ`);
  }
  for (const { checker, atMs, node, text } of outcome.violations) {
    lines.push(`${Math.round(atMs)} ms: violation of ${checker} at ${node}: ${text}`);
  }
  if (outcome.violations.length === 0) lines.push('0 violations');
  if (outcome.failure !== undefined) lines.push(...outcome.failure.text.split('\n'));
  return lines;
}

/** Faults in order of time. */
export function faultMarks(
  { faults }: Scenario,
  texts: SimTexts = english,
): { atMs: number; text: string }[] {
  return faults
    .map((fault) => ({ atMs: fault.atMs, text: faultText(fault, texts.faults) }))
    .toSorted((a, b) => a.atMs - b.atMs);
}

/** Faults, and nodes that start with the name of another, in order of time. */
function faultLines(scenario: Scenario): string[] {
  const { nodes } = scenario;
  const nameConflicts = (typeof nodes === 'number' ? [] : nodes)
    .filter(({ name, member = name }) => member !== name)
    .map(({ atMs = 0, name, member }) => ({ atMs, text: `${name} starts as ${member}` }));
  return [...nameConflicts, ...faultMarks(scenario)]
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, text }) => `${Math.round(atMs)} ms: ${text}`);
}
