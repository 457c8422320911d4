import type { LatencyModel } from '../../core/network/latency.ts';
import { checkScenario } from './check-scenario.ts';
import { churnsOf } from './churn.ts';
import { fail, FieldError, type FieldPath } from './field-error.ts';
import { parseField } from './field-schemas.ts';
import { NodeNames, rangeOf } from './node-names.ts';
import type { ScenarioDesigns } from './scenario-design.ts';
import { NODES_MAX, scenarioFormat } from './scenario-format.ts';
import { nodesOf } from './scenario-nodes.ts';
import type { Scenario, ScenarioNode } from './scenario.ts';
import { expandTimeline, hasShare, isChurn, startsOf, type TimelineEntry } from './timeline.ts';
import { designKey } from './find-design.ts';

/** One-way latency typical of a single region. */
export const LATENCY_DEFAULT: LatencyModel = { type: 'uniform', minMs: 1, maxMs: 20 };

/** Time after the last fault, if the file does not say when the run ends. */
const AFTERWARDS_MS = 60_000;

/** A file after the check of its format. Times are in milliseconds. */
type WrittenScenario = Omit<Partial<Scenario>, 'nodes' | 'faults' | 'network' | 'timeline'> & {
  readonly nodes: number | readonly WrittenNode[];
  readonly network?: Partial<Scenario['network']>;
  readonly timeline?: readonly TimelineEntry[];
  /** Older name of `timeline`. */
  readonly faults?: readonly TimelineEntry[];
};

type WrittenNode = ScenarioNode & { readonly stepMs?: number };

/**
 * Validates JSON data and fills in defaults. With `designs`, it also checks that the design accepts
 * the configuration and supports the commands.
 *
 * @throws UsageError that names the invalid field
 */
export function parseScenario(value: unknown, designs?: ScenarioDesigns): Scenario {
  checkPlaces(value);
  const written = parseField(scenarioFormat, value) as WrittenScenario;
  const { timeline, faults: older, design = 'hearsay', ...rest } = written;
  // A parsed scenario with random choices has a timeline, and no faults yet.
  if (timeline !== undefined && older !== undefined && (older.length > 0 || !isRandom(timeline))) {
    throw new FieldError(['faults'], 'move these entries to `timeline`, which has the same format');
  }
  const nodes = expandNodes(written.nodes);
  const names = new NodeNames(nodesOf({ nodes }).map(({ name }) => name));
  const key = timeline === undefined && older !== undefined ? 'faults' : 'timeline';
  const entries = timeline ?? older ?? [];
  const network = { latency: LATENCY_DEFAULT, ...written.network };
  const faults = expandTimeline(entries, { seed: 1, config: {}, ...rest, nodes, network }, [key]);
  const churnEnds = entries
    .filter((entry) => isChurn(entry))
    .map((entry) => startsOf(entry).at(-1)! + (entry.forMs ?? 0));
  const starts = typeof nodes === 'number' ? [] : nodes.map(({ atMs = 0 }) => atMs);
  const times = [...starts, ...churnEnds, ...faults.map(({ atMs }) => atMs)];
  const lastMs = times.reduce((a, b) => Math.max(a, b), 0);
  const scenario: Scenario = {
    version: 1,
    build: '',
    seed: 1,
    design: designs === undefined ? design : designKey(design, designs),
    config: {},
    untilMs: lastMs + AFTERWARDS_MS,
    ...rest,
    checks: (rest.checks ?? []).map((check, i) =>
      check.type === 'broken-minority'
        ? { ...check, broken: names.select(check.broken, ['checks', i, 'broken']) }
        : check,
    ),
    nodes,
    network,
    ...(isRandom(entries) ? { faults: [], timeline: entries } : { faults }),
  };
  churnsOf(entries, scenario, [key]); // Checks the rates.
  if (designs === undefined) return scenario;
  // A recording that was cut short or shrunk keeps what would have come after its end.
  if (written.build === undefined) checkStarts(written.nodes, entries, scenario, key);
  checkScenario(scenario, designs, entries, key);
  return scenario;
}

function isRandom(entries: readonly TimelineEntry[]): boolean {
  return entries.some((entry) => isChurn(entry) || hasShare(entry));
}

/** Refuses nodes that would never start, and faults that would never happen. */
function checkStarts(
  nodes: WrittenScenario['nodes'],
  entries: readonly TimelineEntry[],
  { untilMs }: Scenario,
  key: string,
): void {
  const check = (atMs: number, ...path: FieldPath): void => {
    if (atMs > untilMs)
      throw new FieldError(path, `this is after the run ends at ${untilMs} ms: raise \`untilMs\``);
  };
  for (const [i, { atMs }] of entries.entries()) check(atMs, key, i, 'atMs');
  if (typeof nodes === 'number') return;
  for (const [i, { atMs = 0, name, stepMs = 0 }] of nodes.entries()) {
    check(atMs, 'nodes', i, 'atMs');
    check(atMs + ((rangeOf(name, NODES_MAX)?.length ?? 1) - 1) * stepMs, 'nodes', i, 'stepMs');
  }
}

/** Names the right place of fields that people write at the top, as in options. */
function checkPlaces(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  for (const key of ['loss', 'latency', 'bandwidth']) {
    if (key in value) throw new FieldError([key], `write \`network: { ${key}: … }\``);
  }
  if ('tuning' in value)
    throw new FieldError(['tuning'], 'write `config:` instead of `tuning:`', true);
}

/** Replaces a range such as `a1..a9` by its nodes. */
function expandNodes(nodes: WrittenScenario['nodes']): Scenario['nodes'] {
  if (typeof nodes === 'number') return nodes;
  const expanded = new Map<string, ScenarioNode>();
  let size = 0;
  for (const [i, { stepMs = 0, ...node }] of nodes.entries()) {
    if (node.replaces !== undefined && !expanded.has(node.replaces))
      fail(['nodes', i, 'replaces'], 'the name of an earlier node', node.replaces);
    for (const [step, name] of (rangeOf(node.name, NODES_MAX) ?? [node.name]).entries()) {
      const atMs = (node.atMs ?? 0) + step * stepMs;
      if (expanded.has(name))
        throw new FieldError(['nodes', i, 'name'], `"${name}" already exists`);
      expanded.set(name, { ...node, name, ...(atMs > 0 && { atMs }) });
      if (node.replaces === undefined || step > 0) size++;
    }
    if (size > NODES_MAX) fail(['nodes'], `at most ${NODES_MAX} nodes`, size);
  }
  return [...expanded.values()];
}
