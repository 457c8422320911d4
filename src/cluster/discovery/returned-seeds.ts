/** Checks what the function of the option `seeds` returns, and describes its failures. */
import { isObject } from '../../core/arguments.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { withoutSecrets } from '../../core/without-secrets.ts';
import { printable } from '../../core/printable.ts';
import { parseSeed } from '../options/seed.ts';

/** @throws UsageError SEEDS_FAILED. Refuses `file:`, because the source is on another machine. */
export function checkReturnedSeeds(result: unknown): readonly string[] {
  const refuse = (what: string): never => {
    throw seedsError(`returned ${what}`, "return a list such as ['10.0.0.4:7946']", UsageError);
  };
  if (!Array.isArray(result)) return refuse(shown(result));
  if (result.length > SEEDS_MAX) return refuse(`more than ${SEEDS_MAX} seeds`);
  return Array.from(result, (seed: unknown) => {
    const isSeed = typeof seed === 'string' && (parseSeed(seed)?.type ?? 'file') !== 'file';
    return isSeed ? seed : refuse(`a list containing ${shown(seed)}`);
  });
}

/** A `UsageError` ends a join at once, because waiting cannot help. */
export function seedsError(
  what: string,
  advice = SOURCE_ADVICE,
  Kind: typeof HearsayError = HearsayError,
): HearsayError {
  return new Kind('SEEDS_FAILED', `seeds: the function ${what}: ${advice}`);
}

/** Keeps an error that has the code already, so that a source can give its own advice. */
export function toSeedsError(cause: unknown): HearsayError {
  if (cause instanceof HearsayError && SOURCE_CODES.has(cause.code)) return cause;
  const text = `seeds: the function failed (${causeText(cause)}): ${SOURCE_ADVICE}`;
  return new HearsayError('SEEDS_FAILED', text, { cause });
}

/** Returns one line. A failed connection to a name with several addresses has only a code. */
export function causeText(cause: unknown): string {
  const { message, code }: { message?: unknown; code?: unknown } = isObject(cause) ? cause : {};
  const text = [cause, message, code].find((each) => typeof each === 'string' && each !== '');
  return typeof text === 'string' ? oneLine(text) : shown(cause);
}

function shown(value: unknown): string {
  if (typeof value === 'string') return `"${oneLine(value)}"`;
  if (typeof value === 'function') return 'a function';
  return isObject(value) ? 'an object' : String(value);
}

function oneLine(text: string): string {
  // A secret that is cut off would lose the form by which it is recognised.
  return printable(withoutSecrets(text).replaceAll(/\s+/g, ' ').trim().slice(0, TEXT_LENGTH_MAX));
}

/** The seeds of a referee fail with its code, so that one cause has one code. */
const SOURCE_CODES = new Set(['SEEDS_FAILED', 'REFEREE_FAILED']);
const SOURCE_ADVICE = 'check that its source is up and reachable';
/** The largest cluster that hearsay is made for. */
const SEEDS_MAX = 10_000;
const TEXT_LENGTH_MAX = 200;
