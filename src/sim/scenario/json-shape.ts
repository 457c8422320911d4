/** Shapes check JSON data and describe it as a JSON schema. */
import { nearestName, parseDuration, parseNumber, parseShare } from '../../core/setting-text.ts';
import { FieldError, type FieldPath } from './field-error.ts';

export type JsonSchema = Readonly<Record<string, unknown>>;

export interface Shape {
  /**
   * Returns the value, with times as milliseconds.
   *
   * @throws FieldError if the value has another shape
   */
  readonly read: (value: unknown, path: FieldPath) => unknown;
  readonly schema: JsonSchema;
}

export type Shapes = Readonly<Record<string, Shape>>;

export function fail(path: FieldPath, wanted: string, value: unknown): never {
  throw new FieldError(path, `expected ${wanted}, not ${valueText(value)}`);
}

/** Returns a shape that does not change the value. */
export function shape(
  wanted: string,
  schema: JsonSchema,
  isRight: (value: unknown) => boolean,
): Shape {
  return { read: (value, path) => (isRight(value) ? value : fail(path, wanted, value)), schema };
}

/** Adds a sentence that editors and the documentation show. */
export function described(description: string, { read, schema }: Shape): Shape {
  return { read, schema: { ...schema, description } };
}

export const text: Shape = {
  read(value, path) {
    if (typeof value === 'string') return value;
    return fail(path, typeof value === 'number' ? 'a quoted string' : 'a string', value);
  },
  schema: { type: 'string' },
};

export const flag = shape(
  'true or false',
  { type: 'boolean' },
  (value) => typeof value === 'boolean',
);

export function number(minimum: number, maximum = Number.MAX_VALUE): Shape {
  return alsoAsText(
    parseNumber,
    shape(
      `a number${rangeText(minimum, maximum)}`,
      { type: 'number', ...rangeSchema(minimum, maximum) },
      (value) => typeof value === 'number' && value >= minimum && value <= maximum,
    ),
  );
}

export function integer(minimum: number, maximum = Number.MAX_SAFE_INTEGER): Shape {
  return alsoAsText(
    parseNumber,
    shape(
      `an integer${rangeText(minimum, maximum)}`,
      { type: 'integer', ...rangeSchema(minimum, maximum) },
      (value) => Number.isInteger(value) && Number(value) >= minimum && Number(value) <= maximum,
    ),
  );
}

/** 0 to 1, or a text such as `5%`. */
export const fraction: Shape = alsoAsText(
  parseShare,
  shape(
    'a number from 0 to 1, such as 0.05 or 5%',
    { type: ['number', 'string'], minimum: 0, maximum: 1 },
    (value) => typeof value === 'number' && value >= 0 && value <= 1,
  ),
);

/** Accepts a number in quotes, as templates write it. */
function alsoAsText(parse: (text: string) => number | undefined, { read, schema }: Shape): Shape {
  return {
    read: (value, path) => read(typeof value === 'string' ? (parse(value) ?? value) : value, path),
    schema,
  };
}

/** Milliseconds, or a text such as `5s`. */
export function duration(minimum = 0, maximum = Number.MAX_SAFE_INTEGER): Shape {
  const wanted = `milliseconds${rangeText(minimum, maximum)}, or a time such as 5s`;
  return {
    read(value, path) {
      const ms = typeof value === 'string' ? parseDuration(value) : value;
      return typeof ms === 'number' && ms >= minimum && ms <= maximum
        ? ms
        : fail(path, wanted, value);
    },
    schema: { type: ['number', 'string'], ...rangeSchema(minimum, maximum) },
  };
}

export function oneOf(...values: readonly (string | number)[]): Shape {
  return {
    read(value, path) {
      if (values.includes(value as string)) return value;
      const nearest =
        typeof value === 'string' ? nearestName(value, values.map(String)) : undefined;
      if (nearest === undefined) return fail(path, `one of ${values.join(', ')}`, value);
      throw new FieldError(path, `unknown ${valueText(value)}: did you mean ${nearest}?`);
    },
    schema: { enum: values },
  };
}

export function list(of: Shape): Shape {
  return {
    read(value, path) {
      if (!Array.isArray(value)) return fail(path, 'a list', value);
      return value.map((item, i) => of.read(item, [...path, i]));
    },
    schema: { type: 'array', items: of.schema },
  };
}

/** One value, or a list of them. */
export function oneOrMore(of: Shape): Shape {
  const several = list(of);
  return {
    read: (value, path) => (Array.isArray(value) ? several : of).read(value, path),
    schema: { anyOf: [of.schema, several.schema] },
  };
}

/** An object with any fields. */
export const record = shape('an object', { type: 'object' }, isObject);

/**
 * An object with exactly these fields. A trailing `?` marks an optional field, for which `null`
 * counts as not given.
 */
export function fields(shapes: Shapes): Shape {
  const known = Object.entries(shapes).map(([key, of]) => ({
    name: key.replace('?', ''),
    isOptional: key.endsWith('?'),
    of,
  }));
  const names = known.map(({ name }) => name);
  return {
    read(value, path) {
      const object = record.read(value, path) as Readonly<Record<string, unknown>>;
      for (const name of Object.keys(object)) {
        if (!names.includes(name)) throw unknownField([...path, name], name, names);
      }
      const given = known.filter(
        ({ name, isOptional }) => !isOptional || (object[name] ?? undefined) !== undefined,
      );
      return Object.fromEntries(
        given.map(({ name, of }) => [name, of.read(object[name], [...path, name])]),
      );
    },
    schema: {
      type: 'object',
      properties: Object.fromEntries(known.map(({ name, of }) => [name, of.schema])),
      required: known.filter(({ isOptional }) => !isOptional).map(({ name }) => name),
      additionalProperties: false,
    },
  };
}

/**
 * An object with a `type`, which decides its other fields. The type `implied` may be omitted,
 * because one of its fields has the same name.
 */
export function variant(types: Readonly<Record<string, Shapes>>, implied?: string): Shape {
  const names = Object.keys(types);
  const shapes = new Map(
    names.map((name) => {
      const key = name === implied ? 'type?' : 'type';
      return [name, fields({ [key]: oneOf(name), ...types[name] })];
    }),
  );
  const type = oneOf(...names);
  return {
    read(value, path) {
      const object = record.read(value, path) as Readonly<Record<string, unknown>>;
      const isImplied = implied !== undefined && object[implied] !== undefined;
      const given = object['type'] ?? (isImplied ? implied : undefined);
      const isUnknown = typeof given === 'string' && !names.includes(given);
      if (implied !== undefined && isUnknown && nearestName(given, names) === undefined) {
        const wanted = `\`${implied}: …\` for a ${implied}, or one of ${names.join(', ')}`;
        fail([...path, 'type'], wanted, given);
      }
      const name = type.read(given, [...path, 'type']) as string;
      return { type: name, ...(shapes.get(name)!.read(value, path) as object) };
    },
    schema: { anyOf: [...shapes.values()].map(({ schema }) => schema) },
  };
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function unknownField(path: FieldPath, name: string, known: readonly string[]): FieldError {
  const nearest = nearestName(name, known);
  const advice =
    nearest === undefined ? `choose one of ${known.join(', ')}` : `did you mean \`${nearest}\`?`;
  return new FieldError(path, `unknown field \`${name}\`: ${advice}`, true);
}

/** A value in an error, which must stay readable. */
function valueText(value: unknown): string {
  if (typeof value === 'number') return String(value); // JSON has no infinity.
  const given = value === undefined ? 'nothing' : JSON.stringify(value);
  return given.length > GIVEN_CHARS_MAX ? `${given.slice(0, GIVEN_CHARS_MAX)}…` : given;
}

const GIVEN_CHARS_MAX = 60;

function rangeText(minimum: number, maximum: number): string {
  return maximum >= Number.MAX_SAFE_INTEGER ? ` from ${minimum}` : ` from ${minimum} to ${maximum}`;
}

function rangeSchema(minimum: number, maximum: number): JsonSchema {
  return maximum >= Number.MAX_SAFE_INTEGER ? { minimum } : { minimum, maximum };
}
