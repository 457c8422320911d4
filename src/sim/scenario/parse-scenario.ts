import type { LatencyModel } from '../../core/network/latency.ts';
import { checkScenario } from './check-scenario.ts';
import { fail, FieldError } from './field-error.ts';
import { parseField } from './field-schemas.ts';
import { NodeNames, rangeOf } from './node-names.ts';
import type { ScenarioDesigns } from './scenario-design.ts';
import { NODES_MAX, scenarioFormat } from './scenario-format.ts';
import { nodesOf } from './scenario-nodes.ts';
import type { Scenario, ScenarioNode } from './scenario.ts';
import { expandTimeline, type TimelineEntry } from './timeline.ts';
import { designKey } from './find-design.ts';

/** One-way latency typical of a single region. */
export const LATENCY_DEFAULT: LatencyModel = { type: 'uniform', minMs: 1, maxMs: 20 };

/** Time after the last fault, if the file does not say when the run ends. */
const AFTERWARDS_MS = 60_000;

/** A file after the check of its format. Times are in milliseconds. */
type WrittenScenario = Omit<Partial<Scenario>, 'nodes' | 'faults' | 'network'> & {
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
  const { timeline, faults: older, network, design = 'hearsay', ...rest } = written;
  if (timeline !== undefined && older !== undefined) {
    throw new FieldError(['faults'], 'move these entries to `timeline`, which has the same format');
  }
  const nodes = expandNodes(written.nodes);
  const names = new NodeNames(nodesOf({ nodes }).map(({ name }) => name));
  const key = older === undefined ? 'timeline' : 'faults';
  const entries = timeline ?? older ?? [];
  const faults = expandTimeline(entries, names, [key]);
  const starts = typeof nodes === 'number' ? [] : nodes.map(({ atMs = 0 }) => atMs);
  const lastMs = [...starts, ...faults.map(({ atMs }) => atMs)].reduce((a, b) => Math.max(a, b), 0);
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
    network: { latency: LATENCY_DEFAULT, ...network },
    faults,
  };
  if (designs !== undefined) checkScenario(scenario, designs, entries, key);
  return scenario;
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
  for (const [i, { stepMs = 0, ...node }] of nodes.entries()) {
    for (const [step, name] of (rangeOf(node.name, NODES_MAX) ?? [node.name]).entries()) {
      const atMs = (node.atMs ?? 0) + step * stepMs;
      if (expanded.has(name))
        throw new FieldError(['nodes', i, 'name'], `"${name}" already exists`);
      expanded.set(name, { ...node, name, ...(atMs > 0 && { atMs }) });
    }
    if (expanded.size > NODES_MAX) fail(['nodes'], `at most ${NODES_MAX} nodes`, expanded.size);
  }
  return [...expanded.values()];
}
