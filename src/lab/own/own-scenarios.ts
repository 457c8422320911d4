/** The scenarios in which a user's protocol is measured, and the settings that shape them. */
import { parseNumber } from '../../core/setting-text.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { Topology } from '../../sim/scenario/topology.ts';
import { refuse, whole, type Parameter } from '../basics/parameter.ts';
import type { OwnDesign } from './own-design.ts';
import { sizeOf } from './topology.ts';

export interface OwnSettings {
  readonly topology?: Topology | undefined;
  readonly rounds?: number | undefined;
  /** Writes per second, across the cluster. */
  readonly rate?: number | undefined;
}

export const NODES_DEFAULT = 20;
/** `values()` is read after every message, so the time grows with the square of this. */
const WRITES_MAX = 10_000;

export const ROUNDS = whole('length of the run in rounds', [1, 100_000]);
export const RATE: Parameter<number> = {
  help: 'unique writes per second, during the first half of the run',
  placeholder: 'n',
  advice: 'Expected writes per second, such as 10 or 0.5.',
  step: 1,
  read: (text) => [parseNumber(text) ?? 0].find((rate) => rate > 0 && rate < Infinity),
};

/** What runs without a scenario file or settings: 20 writes of 200 bytes, and a crash. */
export function usualScenario({ hasMembers, hasWrite, topology }: OwnDesign): object {
  const writes = Array.from({ length: hasWrite ? 20 : 0 }, (_, i) => ({
    atMs: 10_000 + 500 * i,
    node: `n${i % 2}`,
    command: 'write',
    argument: `k${i}=${letterOf(i).repeat(200)}`,
  }));
  const crashes = hasMembers ? [{ atMs: 30_000, type: 'crash', node: 'n1' }] : [];
  return { nodes: sizeOf(topology) ?? NODES_DEFAULT, timeline: [...writes, ...crashes] };
}

/** The timeline of a run with only settings: no faults, and one write unless there is a rate. */
export function plainTimeline({ hasWrite }: OwnDesign, { rate }: OwnSettings): ScenarioFault[] {
  return hasWrite && rate === undefined ? [write(0, 'n0', 'x=A')] : [];
}

/** Applies settings to a scenario as written. */
export function withOwnSettings(design: OwnDesign, data: object, settings: OwnSettings): object {
  const { rate, rounds, topology = design.topology } = settings;
  const changed: Record<string, unknown> = { ...data, ...(topology && { topology }) };
  if (rate === undefined && rounds === undefined) return changed;
  const scenario = parseScenario(changed);
  const untilMs = rounds === undefined ? scenario.untilMs : rounds * design.roundMsIn(scenario);
  if (rate === undefined) return { ...changed, untilMs };
  if (!design.hasWrite) refuse(`rate: ${design.name} has no write(key, value)`);
  const length = Math.ceil((rate * untilMs) / 2000);
  if (length > WRITES_MAX) refuse(`rate: that makes ${length} writes; the limit is ${WRITES_MAX}`);
  const nodes = nodesOf(scenario);
  // Steps of the golden ratio spread any number of writes evenly over the nodes.
  const writer = (i: number): string =>
    nodes[Math.floor(((i * 0.618_034) % 1) * nodes.length)]!.name;
  const writes = Array.from({ length }, (_, i) =>
    write((1000 * i) / rate, writer(i), `w${i}=${i}`),
  );
  const field = 'faults' in changed ? 'faults' : 'timeline';
  return { ...changed, untilMs, [field]: [...((changed[field] ?? []) as object[]), ...writes] };
}

export function write(atMs: number, node: string, argument: string): ScenarioFault {
  return { atMs, type: 'command', node, command: 'write', argument };
}

export function letterOf(index: number): string {
  return String.fromCodePoint(65 + index);
}
