/** The runs of a sweep: a scenario with every combination of the varied parameters and seeds. */
import { UsageError } from '../../core/index.ts';
import { refuse } from '../basics/parameter.ts';
import { combinations } from '../basics/combinations.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { systemKey } from '../designs/system-names.ts';
import type { ScenarioDesigns } from '../../sim/scenario/scenario-design.ts';
import type { OwnDesign } from '../own/own-design.ts';
import { FieldError } from '../../sim/scenario/field-error.ts';
import { entryAt, isFieldPath, isOverridden, pathsWith, withField } from './field-path.ts';
import { parseRate } from '../../sim/scenario/churn.ts';
import { clusterSize } from '../../sim/scenario/scenario-nodes.ts';
import { setupOf } from '../scenario/setup.ts';
import { parseFieldValue, parseSweepValue, quantitiesOf } from './sweep-value.ts';
import { definedOnly } from '../../core/defined-only.ts';
import type { Cell, Row } from '../../core/table.ts';
import { checkSize } from '../runner/plan.ts';
import { designConfig, TUNING, type CommonSetting } from '../runner/common-settings.ts';

export type SweepValue = number | string | boolean;

/**
 * A parameter and its values. Parameters that change together are joined, as in `a+b` with values
 * such as `1+2`.
 */
export interface SweepParameter {
  readonly name: string;
  readonly values: readonly SweepValue[];
  /** For a path into a list: the type of that entry, such as `partition`. */
  readonly entry?: string | undefined;
}

export interface SweepRun {
  /** Position in the plan. */
  readonly index: number;
  readonly settings: Readonly<Record<string, SweepValue>>;
  readonly scenario: Scenario;
}

/** A setting whose runs would exceed a limit. */
export interface LeftOut extends Pick<SweepRun, 'settings'> {
  readonly limit: number;
  readonly unit: 'ms' | 'bytes';
}

export interface SweepPlan {
  readonly parameters: readonly SweepParameter[];
  readonly runs: readonly SweepRun[];
  /** Commands omitted because some of the compared protocols lack them. */
  readonly missingCommands: readonly string[];
  readonly leftOut?: readonly LeftOut[];
}

export interface SweepOptions {
  /** The scenario as read from a file. */
  readonly data: object;
  readonly parameters: readonly SweepParameter[];
  readonly seeds: readonly number[];
  /** @internal A user's file, which the scenario or a parameter may name. */
  readonly own?: OwnDesign | undefined;
  /** Applies one combination of the parameters to `data`. */
  readonly apply?: (data: object, settings: Row) => object;
}

/** @throws UsageError if a value does not fit the scenario */
export function planSweep({
  data,
  parameters: written,
  seeds,
  own,
  apply = withSettings,
}: SweepOptions): SweepPlan {
  const known = { ...SCENARIO_DESIGNS, ...(own && { [own.name]: own }) };
  const parameters = written
    .map(withDesignKeys)
    .map((parameter) => inOrder({ ...parameter, entry: entryAt(data, parameter.name) }, data));
  const designs = parameters.find(({ name }) => name === 'design')?.values ?? [];
  checkOverlaps(parameters);
  const valuesByName = Object.fromEntries(parameters.map(({ name, values }) => [name, values]));
  checkSize(Object.values(valuesByName), seeds.length);
  const runs = combinations<Record<string, SweepValue>>(valuesByName).flatMap((settings) => {
    // Paths count the entries of the file, so commands are left out afterwards.
    const fields = Object.entries(settings).flatMap(separate);
    const changed = apply(data, Object.fromEntries(fields));
    for (const [name, value] of fields) {
      if (isFieldPath(name) && !own?.readsOption(name) && isOverridden(changed, name, value))
        refuse(`another flag already sets ${name}`);
    }
    const scenario = scenarioOf(withCommonCommands(changed, designs, known).data, settings, known);
    for (const [name, value] of fields) checkLength(changed, name, value, scenario);
    return seeds.map((seed) => ({ settings, scenario: { ...scenario, seed } }));
  });
  return {
    parameters,
    runs: runs.map((run, index) => ({ index, ...run })),
    missingCommands: withCommonCommands(data, designs, known).missing,
  };
}

/** Flags that stand for a field. */
const PATHS = new Map([
  ['cpu', 'cpu.quota'],
  ['latency', 'network.latency'],
  ['loss', 'network.loss'],
]);

/** Refuses two parameters for one field, or for a field and a part of it. */
function checkOverlaps(parameters: readonly SweepParameter[]): void {
  const names = parameters.flatMap(({ name }) => name.split('+'));
  const paths = names.map((name) => `${PATHS.get(name) ?? name}.`);
  for (const [i, name] of names.entries()) {
    if (names.indexOf(name) < i) refuse(`${name} is varied twice: put its values in one list`);
    if (paths.some((path, j) => names[j] !== name && paths[i]!.startsWith(path)))
      refuse(`another flag already sets ${name}`);
  }
}

/** Refuses a length that the run has no time for, because its row would show a shorter one. */
function checkLength(data: object, name: string, value: SweepValue, whole: Scenario): void {
  const [, list, index] = /^(timeline|faults)\.(\d+)\.(?:forMs|times)$/.exec(name) ?? [];
  if (list === undefined) return;
  const entry = (data as Record<string, object[]>)[list]![Number(index)];
  const { cut } = setupOf(parseScenario({ ...data, [list]: [entry], untilMs: whole.untilMs }));
  if (cut === undefined) return;
  const what = `this lasts until ${cut.endMs} ms, but the run ends at ${cut.untilMs} ms`;
  refuse(`${name}=${value}: ${what}: raise \`untilMs\``);
}

/** Sorts churn rates that mix shares and counts, which only the cluster size can compare. */
function inOrder(parameter: SweepParameter, data: object): SweepParameter {
  const { entry, name, values } = parameter;
  if (entry !== 'churn' || !name.endsWith('.rate') || quantitiesOf(values)) return parameter;
  const { nodes = 1 } = data as Partial<Scenario>;
  const size = clusterSize(parseScenario({ nodes }));
  const rateOf = (value: SweepValue): number => parseRate(String(value), size) ?? 0;
  return { ...parameter, values: values.toSorted((a, b) => rateOf(a) - rateOf(b)) };
}

/** Replaces other names of designs, such as `consul`, by their keys. */
export function withDesignKeys(parameter: SweepParameter): SweepParameter {
  if (parameter.name !== 'design') return parameter;
  const keys = parameter.values.map((value) => systemKey(String(value)) ?? value);
  return { ...parameter, values: [...new Set(keys)] };
}

/** Parses a value of the parameter `name`. */
export function readSetting(name: string, text: string): SweepValue {
  if (name.includes('+')) return text;
  return isFieldPath(name) ? parseFieldValue(name, text) : parseSweepValue(text);
}

function scenarioOf(
  changed: object,
  settings: SweepRun['settings'],
  known: ScenarioDesigns,
): Scenario {
  try {
    return parseScenario(changed, known);
  } catch (error) {
    if (!(error instanceof UsageError) || Object.keys(settings).length === 0) throw error;
    // A name such as `bandwidth` was taken for an option of the design.
    const [field, name = ''] = error instanceof FieldError ? error.path.map(String) : [];
    const meant = field === 'config' && name in settings ? pathsWith(changed, name) : [];
    if (meant.length > 0) refuse(`there is no field ${name}: did you mean ${meant.join(', ')}?`);
    const text = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
    throw new UsageError('BAD_OPTION', `${text.join(', ')}: ${error.message}`, { cause: error });
  }
}

/** Separates parameters that change together. */
function separate([joined, value]: [string, SweepValue]): [string, SweepValue][] {
  const names = joined.split('+');
  if (names.length === 1) return [[joined, value]];
  const values = String(value).split('+');
  if (values.length === names.length)
    return names.map((name, i) => [name, readSetting(name, values[i]!)]);
  const example = names.map((_, i) => i + 1).join('+');
  throw new UsageError('BAD_OPTION', `${joined}=${value}: expected values such as ${example}`);
}

/** Sets fields of a written scenario by path or by name, and options of its design. */
export function withSettings(data: object, settings: Row): object {
  // A quota leaves the rest of the CPU model as it is.
  const entries = Object.entries(settings).map(
    ([name, value]) => [name === 'cpu' ? 'cpu.quota' : name, value] as const,
  );
  const { paths = [], names = [] } = Object.groupBy(entries, ([name]) =>
    isFieldPath(name) ? 'paths' : 'names',
  );
  const { design, nodes, loss, latency, ...options } = Object.fromEntries(names);
  const changed: Record<string, unknown> = {
    ...paths.reduce((edited, [path, value]) => withField(edited, path, value), withCpuModel(data)),
    ...definedOnly({ design, nodes }),
  };
  const network = definedOnly({
    loss,
    latency: latency === undefined ? undefined : { type: 'constant', ms: latency },
  });
  if (Object.keys(network).length > 0)
    changed['network'] = { ...(changed['network'] as object), ...network };
  if (Object.keys(options).length === 0) return changed;
  const { design: written = 'hearsay' } = changed;
  const key = systemKey(String(written));
  const config: Record<string, Cell> = { ...(changed['config'] as Row) };
  for (const [name, value] of Object.entries(options))
    if (key === undefined || !(name in TUNING)) config[name.replace(/^set\./, '')] = value;
  return {
    ...changed,
    config: key ? designConfig({ ...options, design: key } as CommonSetting, config) : config,
  };
}

/** Writes out `cpu: 0.1`, so that paths can lead into it. */
function withCpuModel(data: object): object {
  const { cpu = null } = data as Row;
  return typeof cpu === 'object' ? data : { ...data, cpu: { quota: cpu } };
}

interface CommonScenario {
  readonly data: object;
  /** Commands that were left out. */
  readonly missing: readonly string[];
}

/** Leaves out the commands that a protocol lacks, so that all of them run the same scenario. */
function withCommonCommands(
  data: object,
  designs: readonly unknown[],
  all: ScenarioDesigns,
): CommonScenario {
  const known = designs.map((design) => all[String(design)]?.commands ?? []);
  const missing = new Set<string>();
  const isCommon = (entry: unknown): boolean => {
    const command = (entry as { readonly command?: unknown } | null)?.command;
    if (typeof command !== 'string' || known.every((names) => names.includes(command))) return true;
    // A command that no protocol has is a mistake, which `parseScenario` reports.
    if (!known.some((names) => names.includes(command))) return true;
    missing.add(command);
    return false;
  };
  const common = { ...data } as Record<string, unknown>;
  for (const field of ['timeline', 'faults']) {
    const entries = common[field];
    if (Array.isArray(entries)) common[field] = entries.filter(isCommon);
  }
  return { data: common, missing: [...missing] };
}
