/** Sets any field of a written scenario by its path, such as `timeline.0.rate`. */
import type { z } from 'zod';
import { nearestName } from '../../core/setting-text.ts';
import { scenarioFormat } from '../../sim/scenario/scenario-format.ts';
import { refuse } from '../basics/parameter.ts';

type Data = Readonly<Record<string, unknown>> | undefined;

const SUGGESTIONS_MAX = 3;

let topFields: readonly string[] | undefined;

/** True for a path. Other names are options of the design, or have flags of their own. */
export function isFieldPath(name: string): boolean {
  if (name.includes('.')) return !name.startsWith('set.');
  topFields ??= pathsIn({}).filter((path) => path !== 'design' && path !== 'nodes');
  return topFields.includes(name);
}

/** @throws UsageError that names the nearest paths, if the scenario can't have this one */
export function withField(data: object, path: string, value: unknown): object {
  if (path === 'seed') refuse('seed: use --seed and --runs');
  const known = pathsIn(data);
  // The design checks the names of its options.
  if (!known.includes(path.replace(/(?<=\bconfig\.).+/, ANY_OPTION)))
    refuse(`there is no field ${path}: did you mean ${nearestPaths(data, path).join(', ')}?`);
  return withValue(data, path.split('.'), value) as object;
}

/** True if the scenario has another single value at this path. */
export function isOverridden(data: object, path: string, value: unknown): boolean {
  const found = path.split('.').reduce<unknown>((inner, key) => (inner as Data)?.[key], data);
  return found !== undefined && typeof found !== 'object' && found !== value;
}

/** The paths that complete `path` or have its last name, then those with a similar spelling. */
function nearestPaths(data: object, path: string): string[] {
  const known = pathsIn(data).filter((one) => !one.endsWith(ANY_OPTION));
  const longer = known.filter((one) => one.startsWith(path));
  const nearest = longer.length > 0 ? longer : pathsWith(data, path.split('.').at(-1)!);
  while (nearest.length < SUGGESTIONS_MAX) {
    const left = known.filter((one) => !nearest.includes(one));
    const next = nearestName(path, left);
    if (next === undefined) break;
    nearest.push(next);
  }
  if (nearest.length > 0) return nearest.slice(0, SUGGESTIONS_MAX);
  const siblings = known.filter((one) => one.startsWith(path.replace(/[^.]*$/, '')));
  return (siblings.length > 0 ? siblings : known).slice(0, SUGGESTIONS_MAX);
}

/** The paths that go through a field with this name. */
export function pathsWith(data: object, name: string): string[] {
  return pathsIn(data).filter((path) => path.split('.').includes(name));
}

/** The type or command of the list entry that a path leads into, such as `partition`. */
export function entryAt(data: object, path: string): string | undefined {
  const [list, index] = path.split('.');
  const entries = (data as Data)![list!];
  const { command, type = command } = (Array.isArray(entries) && entries[Number(index)]) || {};
  return typeof type === 'string' ? type : undefined;
}

function withValue(data: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const inner = withValue((data as Data)?.[key], rest, value);
  return Array.isArray(data) ? data.with(Number(key), inner) : { ...(data as Data), [key]: inner };
}

/** Stands for the names in an object that takes any. */
const ANY_OPTION = '*';

/** The paths of all single values that the scenario has, or could have. */
function pathsIn(data: object): string[] {
  return [...new Set(pathsOf(scenarioFormat, data).map((path) => path.join('.')))];
}

function pathsOf(schema: z.core.$ZodType, value: unknown): string[][] {
  const def = (schema as z.ZodType).def as z.core.$ZodTypes['_zod']['def'];
  const below = (key: string, inner: z.core.$ZodType): string[][] =>
    pathsOf(inner, (value as Data)?.[key]).map((path) => [key, ...path]);
  switch (def.type) {
    case 'transform':
      return [];
    case 'pipe':
      return [def.in, def.out].flatMap((side) => pathsOf(side, value));
    case 'optional':
      return pathsOf(def.innerType, value);
    case 'union':
      return def.options.flatMap((option) => pathsOf(option, value));
    case 'array':
      return Array.isArray(value) ? value.flatMap((_, i) => below(`${i}`, def.element)) : [];
    case 'object': {
      const fields = Object.entries(def.shape);
      if (fields.length === 0) return [[ANY_OPTION]];
      return fits(def.shape, value) ? fields.flatMap(([key, inner]) => below(key, inner)) : [];
    }
    default:
      return [[]];
  }
}

/** True if the value is unset, or an object of this variant. */
function fits({ type }: z.core.$ZodShape, value: unknown): boolean {
  if (value === undefined || value === null) return true;
  if (typeof value !== 'object') return false;
  return (type as z.ZodType | undefined)?.safeParse((value as Data)!['type']).success ?? true;
}
