/** The zod schemas that scenario files are made of, and their error messages. */
import { z } from 'zod';
import { nearestName, parseDuration, parseNumber, parseShare } from '../../core/setting-text.ts';
import { isQuota, QUOTA_MIN, QUOTA_TEXT } from '../cpu/cpu-model.ts';
import { expectedText, FieldError, valueText, type FieldPath } from './field-error.ts';

/** A trailing `?` marks an optional field, for which `null` counts as not set. */
export type Fields = Readonly<Record<string, z.ZodType>>;

/**
 * Returns the value, with times as milliseconds.
 *
 * @throws FieldError for the first invalid field
 */
export function parseField(schema: z.ZodType, value: unknown, path: FieldPath = []): unknown {
  // Compiling the schemas would take longer than it saves.
  const { data, error } = schema.safeParse(value, { jitless: true });
  if (error !== undefined) throw fieldError(error.issues, path);
  return data;
}

function fieldError(issues: readonly z.core.$ZodIssue[], parent: FieldPath): FieldError {
  // A mistyped name is also the reason why a required field is missing.
  const issue = issues.find(isUnknownField) ?? issues[0]!;
  const path = [...parent, ...(issue.path as FieldPath)];
  if (isUnknownField(issue)) return new FieldError([...path, issue.keys[0]!], issue.message, true);
  const options = issue.code === 'invalid_union' ? issue.errors : [];
  // The option that was meant is the one that finds fault with a part of the value.
  const meant = options.find((some) => some.some((one) => one.path.length || isUnknownField(one)));
  return options[0] ? fieldError(meant ?? options[0], path) : new FieldError(path, issue.message);
}

function isUnknownField(issue: z.core.$ZodIssue): issue is z.core.$ZodIssueUnrecognizedKeys {
  return issue.code === 'unrecognized_keys';
}

/** Returns the error option of a schema. It also covers the schema's checks. */
export function expected(wanted: string) {
  return { error: ({ input }: { readonly input?: unknown }) => expectedText(wanted, input) };
}

export const text = z.string({
  error: ({ input }) =>
    expectedText(typeof input === 'number' ? 'a quoted string' : 'a string', input),
});

export const flag = z.boolean(expected('true or false'));

/** An object with any fields. */
export const record = z.looseObject({}, expected('an object'));

export function list(of: z.ZodType): z.ZodType {
  return z.array(of, expected('a list'));
}

export function number(min: number): z.ZodType {
  return alsoAsText(parseNumber, z.number(expected(`a number from ${min}`)).min(min));
}

export function integer(min: number, max?: number): z.ZodType {
  const range = max === undefined ? `from ${min}` : `from ${min} to ${max}`;
  const from = z.int(expected(`an integer ${range}`)).min(min);
  return alsoAsText(parseNumber, max === undefined ? from : from.max(max));
}

const NUMBER_OR_TEXT = { type: ['number', 'string'] };

export const fraction = alsoAsText(
  parseShare,
  z.number(expected('a number from 0 to 1, such as 0.05 or 5%')).min(0).max(1),
).meta(NUMBER_OR_TEXT);

const NOT_A_QUOTA = expected(`${QUOTA_TEXT}, such as 0.1 or 10%`);

export const quota = alsoAsText(
  parseShare,
  z.number(NOT_A_QUOTA).refine(isQuota, NOT_A_QUOTA).meta({ minimum: QUOTA_MIN, maximum: 1 }),
).meta(NUMBER_OR_TEXT);

export function duration(min = 0): z.ZodType {
  const ms = z.number(expected(`milliseconds from ${min}, or a time such as 5s`));
  return alsoAsText(parseDuration, ms.min(min).max(Number.MAX_SAFE_INTEGER)).meta(NUMBER_OR_TEXT);
}

/** Accepts a number with a unit, or in quotes, as templates write it. */
function alsoAsText(parse: (text: string) => number | undefined, schema: z.ZodType): z.ZodType {
  return z.preprocess((it) => (typeof it === 'string' ? (parse(it) ?? it) : it), schema);
}

export function oneOf(...values: readonly (string | number)[]): z.ZodType {
  return z.literal(values, { error: ({ input }) => choiceText(input, values.map(String)) });
}

function choiceText(value: unknown, names: readonly string[], other = ''): string {
  const nearest = typeof value === 'string' ? nearestName(value, names) : undefined;
  if (nearest !== undefined) return `unknown ${valueText(value)}: did you mean ${nearest}?`;
  return expectedText(`${other}one of ${names.join(', ')}`, value);
}

/** An object with exactly these fields. */
export function fields(known: Fields): z.ZodType {
  return z.preprocess((value) => withoutNulls(value, known), strictObject(known));
}

/**
 * An object with a `type`, which decides its other fields. The type `implied` may be omitted,
 * because one of its fields has the same name.
 */
export function variant(types: Readonly<Record<string, Fields>>, implied?: string): z.ZodType {
  const options = Object.entries(types).map(([name, known]) =>
    strictObject({ [name === implied ? 'type?' : 'type']: z.literal(name), ...known }),
  );
  const withType = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    const isImplied = implied !== undefined && value[implied] !== undefined;
    const type = value['type'] ?? (isImplied ? implied : null);
    return withoutNulls({ ...value, type }, (typeof type === 'string' && types[type]) || {});
  };
  const error = ({ input }: { readonly input?: unknown }): string => {
    if (!isObject(input)) return expectedText('an object', input);
    const other = implied && input['type'] ? `\`${implied}: …\` for a ${implied}, or ` : '';
    return choiceText(input['type'] ?? undefined, Object.keys(types), other);
  };
  return z.preprocess(withType, z.discriminatedUnion('type', options as [z.ZodObject], { error }));
}

function strictObject(known: Fields): z.ZodObject {
  const shape = Object.fromEntries(
    Object.entries(known).map(([key, of]) =>
      key.endsWith('?') ? [key.slice(0, -1), of.optional()] : [key, of],
    ),
  );
  const error: z.core.$ZodErrorMap = (issue) =>
    issue.code === 'unrecognized_keys'
      ? unknownFieldText(issue.keys[0]!, Object.keys(shape))
      : expectedText('an object', issue.input);
  // zod's JSON schema would make a field optional if it's a union of preprocessed values.
  const required = Object.keys(known).filter((key) => !key.endsWith('?'));
  return z.strictObject(shape, { error }).meta({ required });
}

function unknownFieldText(name: string, known: readonly string[]): string {
  const nearest = nearestName(name, known);
  const advice =
    nearest === undefined ? `choose one of ${known.join(', ')}` : `did you mean \`${nearest}\`?`;
  return `unknown field \`${name}\`: ${advice}`;
}

function withoutNulls(value: unknown, known: Fields): unknown {
  if (!isObject(value)) return value;
  const isSet = ([name, field]: [string, unknown]) =>
    (field ?? null) !== null || !(`${name}?` in known);
  return Object.fromEntries(Object.entries(value).filter(isSet));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
