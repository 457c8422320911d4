import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { shrink, type ShrinkOptions, type Shrunk } from '../verify/search/shrink.ts';
import { endsConnected } from './fault-episodes.ts';
import type { OwnDesign } from './own-design.ts';
import { isJudged, lastFaultMs } from './own-run.ts';
import { examine, type Problem } from './problems.ts';
import { neighboursOf, sizeOf } from './topology.ts';

/** Returns the smallest run with the same bug. It has the options, so a replay needs no flags. */
export function shrinkOwn(
  design: OwnDesign,
  scenario: Scenario,
  { kind, violation }: Problem,
  options: ShrinkOptions,
): Shrunk {
  const { network, untilMs } = scenario;
  const settleMs = untilMs - lastFaultMs(scenario);
  const complete = (smaller: Scenario): Scenario => ({
    ...renumbered(smaller),
    config: design.options,
    network,
    untilMs: lastFaultMs(smaller) + settleMs,
  });
  const reproduce: ShrinkOptions['run'] = (candidate) => {
    const { outcome, problems } = examine(design, candidate);
    const same = problems.find((problem) => problem.kind === kind);
    return same && { ...outcome, violations: [same.violation] };
  };
  const needsFault = (one: Scenario): boolean =>
    !reproduce({ ...one, faults: one.faults.filter(({ type }) => type === 'command') });
  const neededFault = needsFault(scenario);
  const shrunk = shrink(scenario, violation.checker, {
    ...options,
    run(smaller) {
      const candidate = complete(smaller);
      const outcome = isFair(candidate) ? reproduce(candidate) : undefined;
      // A protocol that cannot work with so few nodes would tell another story.
      return outcome && neededFault && !needsFault(candidate) ? undefined : outcome;
    },
  });
  return { ...shrunk, scenario: complete(shrunk.scenario) };
}

/** True if the search could have drawn such a run: connected, and with all faults ended. */
function isFair(scenario: Scenario): boolean {
  const { faults, nodes, topology } = scenario;
  const names = nodesOf({ nodes }).map(({ name }) => name);
  const skewMs = faults.reduce((ms, one) => ms + (one.type === 'wall-jump' ? one.byMs : 0), 0);
  const endsCalm = ['loss', 'reordering', 'duplication'].every((type) => {
    const last = faults.findLast((fault) => fault.type === type);
    return last === undefined || Object.values(last).includes(0);
  });
  return (
    names.length >=
      (sizeOf(topology) ?? (faults.some(({ type }) => type === 'pair-cut') ? 3 : 2)) &&
    skewMs === 0 &&
    endsCalm &&
    isJudged(scenario) &&
    endsConnected(faults, names, neighboursOf(topology, names.length))
  );
}

/** Closes the gaps that removed nodes leave, because programs compute with names and indexes. */
function renumbered(scenario: Scenario): Scenario {
  const names = new Map(nodesOf(scenario).map(({ name }, i) => [name, `n${i}`]));
  const rename = (_key: string, value: unknown): unknown => names.get(value as string) ?? value;
  return {
    ...scenario,
    nodes: Array.from(names.values(), (name) => ({ name })),
    faults: JSON.parse(JSON.stringify(scenario.faults), rename) as ScenarioFault[],
  };
}
