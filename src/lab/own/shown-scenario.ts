import { UsageError } from '../../core/index.ts';
import { drawScenario } from '../../sim/scenario/draw-scenario.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { OwnDesign } from './own-design.ts';
import { lastFaultMs } from './own-run.ts';
import { sizeOf } from './topology.ts';

/** What people have changed on the page. */
export interface PageChoice {
  readonly nodes?: number;
  readonly loss?: number;
  readonly seed?: number;
  /** Replaces the whole timeline. */
  readonly faults?: readonly ScenarioFault[] | undefined;
}

/** More nodes leave no room for their names. */
export const SHOWN_NODES_MAX = 30;

/** Returns the run that the playground shows: that of `--run`, or a write and a crash. */
export function shownScenario(design: OwnDesign, choice: PageChoice, given?: object): Scenario {
  const designs = { [design.name]: design };
  const nodes = sizeOf(design.topology) ?? choice.nodes ?? (design.topology === 'grid' ? 16 : 5);
  const timeline = [
    ...(design.hasWrite ? [{ atMs: 100, node: 'n0', command: 'write', argument: 'x=A' }] : []),
    ...(design.hasMembers ? [{ atMs: 4000, type: 'crash', node: `n${nodes - 1}` }] : []),
  ];
  // Packets that take 100 ms can be followed.
  const usual = { nodes, timeline, network: { latency: 100 } };
  const parsed = parseScenario({ ...(given ?? usual), design: design.name }, designs);
  const base = drawScenario({ ...parsed, seed: choice.seed ?? parsed.seed });
  if (nodesOf(base).length > SHOWN_NODES_MAX)
    throw new UsageError('BAD_OPTION', `nodes: the playground can show at most ${SHOWN_NODES_MAX}`);
  const { faults = base.faults, loss = base.network.loss ?? 0 } = choice;
  const untilMs = Math.max(0, ...faults.map(({ atMs }) => atMs - lastFaultMs(base))) + base.untilMs;
  return parseScenario({ ...base, faults, untilMs, network: { ...base.network, loss } }, designs);
}
