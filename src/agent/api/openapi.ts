/** Describes the routes for other programs, from the schemas that check their requests. */
import { z } from 'zod';
import { BYTES_TYPE, EVENTS_TYPE } from '../client/media-types.ts';
import { version } from '../../live/version.ts';
import { content, takesBytes } from './fields.ts';
import type { Route } from './route.ts';

/** Returns the OpenAPI 3.1 document of these routes. */
export function openApi(routes: readonly Route[]): object {
  const components = { schemas: {} as Record<string, unknown> };
  const paths: Record<string, Record<string, unknown>> = {};
  for (const route of routes) {
    paths[route.path] ??= {};
    paths[route.path]![route.method.toLowerCase()] = operation(route, components.schemas);
  }
  const problem = schemaOf(PROBLEM, components.schemas);
  return {
    openapi: '3.1.0',
    info: { title: 'hearsay agent', version, description: DESCRIPTION },
    security: [{}, { token: [] }],
    paths,
    components: {
      ...components,
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: {
        Problem: {
          description: 'Error',
          content: { 'application/problem+json': { schema: problem } },
        },
      },
    },
  };
}

function operation(route: Route, schemas: Record<string, unknown>): object {
  const { answer, body, events, path, query = {}, role, summary } = route;
  const { headers = {}, statuses = [200], textType } = route;
  const names = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
  const answers = {
    ...(answer && contentOf(answer, schemas)),
    ...(events && { [EVENTS_TYPE]: { schema: schemaOf(events, schemas) } }),
    ...(textType && { [textType]: { schema: { type: 'string' } } }),
  };
  return {
    operationId: operationId(route),
    summary,
    description: role === 'none' ? 'Needs no token.' : `Needs the role \`${role}\`.`,
    parameters: [
      ...names.map((name) => ({ name, in: 'path', required: true, schema: { type: 'string' } })),
      ...Object.entries(query).map(([name, schema]) => ({
        name,
        in: 'query',
        schema: schemaOf(schema as z.ZodType, schemas),
      })),
      ...Object.entries(headers).map(([name, description]) => ({
        name,
        in: 'header',
        description,
        schema: { type: 'string' },
      })),
    ],
    ...(body && {
      requestBody: {
        required: isRequired(body),
        content: contentOf(body, schemas),
      },
    }),
    responses: {
      ...Object.fromEntries(
        statuses.map((status) => [status, { description: summary, content: answers }]),
      ),
      default: { $ref: '#/components/responses/Problem' },
    },
  };
}

/** True if an empty body, which counts as `{}`, is refused. */
function isRequired(body: z.ZodType): boolean {
  return body === content || body.meta()?.['oneOf'] !== undefined || !body.safeParse({}).success;
}

/** Returns a name for generated clients, such as `getMembersName`. */
function operationId({ method, path }: Route): string {
  const words = (path.match(/\w+/g) ?? []).filter((word) => word !== 'v1');
  const capitalized = words.map((word) => word.charAt(0).toUpperCase() + word.slice(1));
  return [method.toLowerCase(), ...capitalized].join('');
}

/** Returns the schema of a body by its content type. */
function contentOf(schema: z.ZodType, schemas: Record<string, unknown>): object {
  const json = { 'application/json': { schema: schemaOf(schema, schemas) } };
  return takesBytes(schema) ? { ...json, [BYTES_TYPE]: {} } : json;
}

/** Converts a schema. Adds those with an id to `schemas`, and refers to them. */
function schemaOf(schema: z.ZodType, schemas: Record<string, unknown>): unknown {
  const { $schema: _, $defs = {}, ...converted } = z.toJSONSchema(schema, OPTIONS);
  const text = JSON.stringify({ converted, $defs }).replaceAll('#/$defs/', '#/components/schemas/');
  const moved = JSON.parse(text) as { converted: unknown; $defs: Record<string, unknown> };
  Object.assign(schemas, moved.$defs);
  return moved.converted;
}

const DESCRIPTION = `The schema of ${EVENTS_TYPE} describes the JSON in the data of each event.`;
const OPTIONS = { io: 'input', unrepresentable: 'any' } as const;

const PROBLEM = z.object({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  detail: z.string().describe('Human-readable description'),
  code: z.string().describe('Stable error code'),
  error: z
    .object({ code: z.string(), message: z.string(), cause: z.unknown().optional() })
    .describe("Code and message, as `HearsayClient` reads them, and a handler's own error"),
});
