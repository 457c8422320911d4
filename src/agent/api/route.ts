/** Description of a route. The API, its access rules and its documentation are made from it. */
import type { Context } from 'hono';
import type { ServerResponse } from 'node:http';
import type { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import type { CallReports } from '../calls/call-reports.ts';
import type { ClientCalls } from '../calls/client-calls.ts';
import type { AgentInfo } from '../client/agent-info.ts';
import type { Keys } from '../../live/keys/keys.ts';
import type { Impairments } from '../../live/net/impairments.ts';
import type { EventLogs } from '../events/event-logs.ts';
import type { ClientLimits } from '../http/client-limits.ts';
import type { ClientLocks } from '../locks/client-locks.ts';
import type { RegisteredServices } from '../services/registered-services.ts';
import type { MemberHistory } from '../../live/history/member-history.ts';
import type { MemoryBudget } from '../transfers/memory-budget.ts';

/** Rights of a caller. Each role includes the ones before it. Without a token it is `none`. */
export const ROLES = ['none', 'read', 'write', 'admin'] as const;
export type TokenRole = (typeof ROLES)[number];

/** Sender of a request. */
export interface Caller {
  readonly role: TokenRole;
  /** True for the control socket. */
  readonly isLocal: boolean;
  /** True if it may simulate network faults. */
  readonly mayImpair: boolean;
  /** True if it has lost this role since. Then its streams end. */
  readonly isRevoked?: () => boolean;
  /** Limits its streams. Undefined for the control socket. */
  readonly streams?: Pick<ClientLimits, 'allowStream' | 'track'>;
}

export interface ApiEnv {
  readonly Bindings: { readonly outgoing: ServerResponse; readonly caller: Caller };
  readonly Variables: { readonly budget: MemoryBudget };
}
export type ApiContext = Context<ApiEnv>;

/** Parts of an agent that the routes use. */
export interface AgentParts {
  readonly cluster: Cluster;
  readonly history: MemberHistory;
  readonly impairments: Impairments;
  readonly keys: Keys;
  readonly locks: ClientLocks;
  readonly registered: RegisteredServices;
  readonly logger: Logger;
  readonly info: () => AgentInfo;
}

/** Adds the parts that only the routes need, and that load with them. */
export interface RouteParts extends AgentParts {
  readonly budget: MemoryBudget;
  readonly events: EventLogs;
  readonly callReports: CallReports;
  readonly clientCalls: ClientCalls;
}

/** Names in braces in a path. */
type PathNames<P extends string> = P extends `${string}{${infer N}}${infer Rest}`
  ? N | PathNames<Rest>
  : never;

export interface RouteCall<P extends string, Q extends z.ZodRawShape, B extends z.ZodType> {
  readonly agent: RouteParts;
  /** Decoded names from the path. */
  readonly path: Readonly<Record<PathNames<P>, string>>;
  readonly query: z.output<z.ZodObject<Q>>;
  readonly body: z.output<B>;
  readonly context: ApiContext;
}

export interface RouteDefinition<P extends string, Q extends z.ZodRawShape, B extends z.ZodType> {
  /** Role that a caller needs. */
  readonly role: TokenRole;
  readonly summary: string;
  /** Set for renewals and health checks, which no other client's requests may delay or refuse. */
  readonly isVital?: true;
  readonly query?: Q;
  /** Without a schema, the body is empty or `{}`. */
  readonly body?: B;
  /** JSON answer. */
  readonly answer?: z.ZodType;
  /** Statuses with this answer. Default: 200. All others have an error. */
  readonly statuses?: readonly number[];
  /** Media type of an answer as text. */
  readonly textType?: string;
  /** Headers of the request that the route reads, each with its meaning. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Answer as server-sent events. */
  readonly events?: z.ZodType;
  /** Returns the JSON answer, or any other response. */
  handle(call: RouteCall<P, Q, B>): object | Promise<object>;
}

export interface Route extends RouteDefinition<string, z.ZodRawShape, z.ZodType> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path with names in braces, such as `/v1/members/{name}`. */
  readonly path: string;
}

/** Checks the types of a definition. */
export function route<const P extends string, Q extends z.ZodRawShape, B extends z.ZodType>(
  method: Route['method'],
  path: P,
  definition: RouteDefinition<P, Q, B>,
): Route {
  return { method, path, ...definition };
}
