/** Schemas for the bodies and parameters of requests. */
import { z } from 'zod';
import { parseDuration } from '../../core/setting-text.ts';
import type { Content, Json } from '../../features/kit/content.ts';
import { settingsObject, tagsSchema } from '../../cluster/options/setting-schema.ts';

/** Object that refuses unknown fields, with the nearest known one. */
export const fields = settingsObject;

/** Any JSON value. It needs no check, because it comes from a JSON text. */
export const json = z.custom<Json>();

/** Any JSON value, or bytes with the content type `application/octet-stream`. */
export const content = z.custom<Content>();

/** The payload of a call: like `content`, but it may be empty. */
export const payload = z.custom<Content | undefined>().optional();

export function takesBytes(schema: z.ZodType | undefined): boolean {
  return schema === content || schema === payload;
}

export const tags = tagsSchema
  .refine((tags) => !Object.hasOwn(tags, ''), 'names cannot be empty')
  .meta({ type: 'object', additionalProperties: { type: 'string' } });

/** Parameter that is on if it is there: `?all` or `?all=true`. */
export const flag = z
  .stringbool({ truthy: ['', 'true', '1'], falsy: ['false', '0'], error: 'expected true or false' })
  .default(false)
  .meta({ type: 'boolean' });

/** Parameter for `parseDuration`. As with the others, an empty one selects the default. */
export const duration = z
  .string()
  .refine((text) => {
    const ms = parseDuration(text) ?? 0;
    return text === '' || (ms > 0 && Number.isFinite(ms));
  }, 'expected a duration such as 15m')
  .optional();

/** Parameter that can be repeated. */
export const repeatable = z.array(z.string()).default([]);

/** Replaces the name of a member in a path, because URLs resolve `.` and `..` there. */
export const dottedMember = { member: z.string().default('') };
