import { UsageError } from '../../core/index.ts';

/** Keys and indexes from the top of a file to a value. */
export type FieldPath = readonly (string | number)[];

/** A wrong value in JSON data. */
export class FieldError extends UsageError {
  readonly path: FieldPath;
  /** True if the key itself is wrong, and not its value. */
  readonly isKey: boolean;
  readonly #what: string;

  constructor(path: FieldPath, what: string, isKey = false) {
    const field = fieldText(isKey ? path.slice(0, -1) : path);
    super('BAD_OPTION', field === '' ? what : `${field}: ${what}`);
    this.path = path;
    this.isKey = isKey;
    this.#what = what;
  }

  /** Returns the same error for data that is the field `parent` of other data. */
  within(parent: string): FieldError {
    return new FieldError([parent, ...this.path], this.#what, this.isKey);
  }
}

export function fail(path: FieldPath, wanted: string, value: unknown): never {
  throw new FieldError(path, expectedText(wanted, value));
}

export function expectedText(wanted: string, value: unknown): string {
  return `expected ${wanted}, not ${valueText(value)}`;
}

/** A value in an error, which must stay readable. */
export function valueText(value: unknown): string {
  if (typeof value === 'number') return String(value); // JSON has no infinity.
  const given = value === undefined ? 'nothing' : JSON.stringify(value);
  return given.length > GIVEN_CHARS_MAX ? `${given.slice(0, GIVEN_CHARS_MAX)}…` : given;
}

const GIVEN_CHARS_MAX = 60;

/** `faults[0].node` */
function fieldText(path: FieldPath): string {
  const parts = path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${part}`));
  return parts.join('').replace(/^\./, '');
}
