/** The rights that a role can have. Nodes enforce this table, and the manual prints it. */
import { UsageError } from '../../core/index.ts';
import type { Role } from './certificate.ts';

export type Right = keyof Role;

interface RightDefinition {
  /** Completes "this node may not". */
  readonly verb: string;
  /** What the patterns of the right name. */
  readonly target: string;
  /** Routes of the agent that have this effect. */
  readonly routes: readonly string[];
}

export const RIGHTS: Readonly<Record<Right, RightDefinition>> = {
  publish: { verb: 'publish to', target: 'topics', routes: ['POST /v1/topics/{topic}'] },
  write: {
    verb: 'write',
    target: 'map keys',
    routes: ['PUT /v1/map/{key}', 'DELETE /v1/map/{key}'],
  },
  evict: {
    verb: 'evict',
    target: 'members, and rotate keys',
    routes: ['POST /v1/evict', 'POST /v1/keys/rotate'],
  },
  send: { verb: 'send', target: 'messages', routes: ['POST /v1/calls/{skill}'] },
  query: { verb: 'ask', target: 'queries', routes: ['POST /v1/query'] },
  jobs: { verb: 'run', target: 'jobs, and take locks', routes: ['POST /v1/locks/{name}'] },
  rings: { verb: 'own keys in', target: 'rings', routes: [] },
  adapters: { verb: 'take part in', target: 'adapters', routes: ['PUT /v1/state/{key}'] },
};

/** Handler names with this prefix are reserved for the library. */
export const OWN_PREFIX = 'hearsay:';
/** Adapters name their handlers, keys, topics and rings with this prefix. */
export const ADAPTER_PREFIX = 'hearsay/';

/** @param name a topic, a key, or the name of a member, message, query, job or ring */
export function permits(role: Role, right: Right, name: string): boolean {
  return missingRight(role, right, name) === undefined;
}

/** @throws UsageError NOT_PERMITTED */
export function checkRole(role: Role, right: Right, name: string): void {
  const missing = missingRight(role, right, name);
  if (missing === undefined) return;
  const text = `this node may not ${RIGHTS[missing].verb} ${JSON.stringify(name)}`;
  const pattern = missing === 'adapters' ? JSON.stringify(name.slice(ADAPTER_PREFIX.length)) : 'it';
  const advice = `give it a role whose \`${missing}\` allows ${pattern}`;
  throw new UsageError('NOT_PERMITTED', `${text}: ${advice}`);
}

/**
 * Returns the right that a role lacks for a name. The name of an adapter needs `adapters`: beside
 * `publish` and `write`, and instead of the other rights.
 */
function missingRight(role: Role, right: Right, name: string): Right | undefined {
  if (right === 'evict') return role.evict ? undefined : right;
  const isOfAdapter = name.startsWith(ADAPTER_PREFIX);
  if (isOfAdapter && !matches(role.adapters, name.slice(ADAPTER_PREFIX.length))) return 'adapters';
  if (right === 'adapters' || (isOfAdapter && right !== 'publish' && right !== 'write')) {
    return undefined;
  }
  // The queries of the library only read, and a rotation checks `evict` itself.
  if (name.startsWith(OWN_PREFIX) && (right === 'send' || right === 'query')) return undefined;
  return matches(role[right], name) ? undefined : right;
}

function matches(patterns: readonly string[] | undefined, name: string): boolean {
  if (patterns === undefined) return true;
  return patterns.some((pattern) =>
    pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern,
  );
}
