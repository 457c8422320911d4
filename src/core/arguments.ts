/** Checks of arguments, for programs in JavaScript. Each throws a UsageError BAD_OPTION. */
import { textBytes } from './bytes/writer.ts';
import { UsageError } from './errors.ts';

/** Longest time that a call may wait: ten minutes. */
export const TIMEOUT_MS_MAX = 600_000;

export function badArgument(what: string, advice: string): UsageError {
  return new UsageError('BAD_OPTION', `${what}: ${advice}`);
}

export function checkName(what: string, name: unknown, bytesMax: number): void {
  const bytes = typeof name === 'string' && !/\p{Surrogate}/u.test(name) ? textBytes(name) : 0;
  if (bytes < 1 || bytes > bytesMax)
    throw badArgument(what, `expected a string of 1 to ${bytesMax} bytes`);
}

/** @throws UsageError KEY_UNUSABLE if a JavaScript program gives another type than string */
export function checkText(what: string, key: unknown): void {
  if (typeof key === 'string') return;
  const type = key === null ? 'null' : typeof key;
  throw new UsageError('KEY_UNUSABLE', `${what}: expected a string, not ${type}`);
}

export function checkFunction(what: string, value: unknown): void {
  if (typeof value !== 'function')
    throw badArgument(what, `expected a function, not ${shown(value)}`);
}

/** Refuses a generator function for a lock or a job, because its body would run after the end. */
export function checkEager(what: string, run: unknown): void {
  if (!Object.prototype.toString.call(run).endsWith('GeneratorFunction]')) return;
  const advice = 'pass a function that consumes it, or call `cluster.acquire` inside the generator';
  throw badArgument(what, `a generator only starts after its function has returned: ${advice}`);
}

export function checkCount(what: string, value: number, min: number): void {
  if (Number.isInteger(value) && value >= min) return;
  throw badArgument(what, `expected a whole number of at least ${min}, not ${shown(value)}`);
}

export function checkTimeout(what: string, ms: unknown, option = 'timeoutMs'): void {
  if (typeof ms === 'number' && ms >= 1 && ms <= TIMEOUT_MS_MAX) return;
  throw badArgument(`${what}: ${option}`, `expected 1 to ${TIMEOUT_MS_MAX}, not ${shown(ms)}`);
}

/** Refuses unknown options, because a misspelled one would silently drop a guarantee. */
export function checkOptionNames(what: string, options: unknown, known: readonly string[]): void {
  if (!isObject(options))
    throw badArgument(what, `pass the options as an object: { ${known.join(', ')} }`);
  for (const name of Object.keys(options))
    if (!known.includes(name))
      throw badArgument(what, `unknown option ${name}: use ${known.join(', ')}`);
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Describes a wrong argument without its content, which may be secret. */
export function shown(value: unknown): string {
  return typeof value === 'number' || value === null ? String(value) : typeof value;
}
