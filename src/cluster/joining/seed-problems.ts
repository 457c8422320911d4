/** Reasons why a seed has not accepted a joining node, and the advice for them. */
import type { ErrorCode } from '../../core/errors.ts';

export interface SeedProblem {
  readonly code: ProblemCode;
  readonly why: string;
}

/** Later codes are more precise. A seed keeps the most precise one. */
export const PROBLEMS = {
  UNRESOLVED: 'cannot be resolved',
  UNREACHABLE: 'does not answer',
  STREAM_CLOSED:
    'closes TCP connections without a reply: it has stopped, or it uses TLS and this node does not',
  STREAM_BLOCKED: 'answers over UDP but not over TCP',
  TLS_SUSPECTED:
    'closes TCP connections without a reply: a proxy or node is slow, or it uses TLS and ' +
    'this node does not',
  TLS_REFUSED: 'cannot be used',
  IDENTITY_REFUSED: 'rejects this node',
  WRONG_KEY: 'shares no key with this node',
  WRONG_CLUSTER: 'belongs to another cluster',
};
export type ProblemCode = keyof typeof PROBLEMS;

/** The seed runs, but does not accept this node. If seeds differ, the error has the first code. */
const REFUSALS = [
  'STREAM_BLOCKED',
  'TLS_SUSPECTED',
  'TLS_REFUSED',
  'WRONG_KEY',
  'WRONG_CLUSTER',
  'IDENTITY_REFUSED',
] as const;
type Refusal = (typeof REFUSALS)[number];

export function isRefusal(code: ProblemCode | undefined): boolean {
  return REFUSALS.some((refusal) => refusal === code);
}

/** True if waiting cannot help. A late proxy or a slow node looks like a blocked port, or TLS. */
export function isFinal(code: ProblemCode | undefined): boolean {
  return isRefusal(code) && code !== 'STREAM_BLOCKED' && code !== 'TLS_SUSPECTED';
}

/** Returns the code for the error of the join, if all seeds refuse this node. */
export function errorCodeOf(codes: readonly (ProblemCode | undefined)[]): ErrorCode | undefined {
  const code = codes.every(isRefusal) ? REFUSALS.find((each) => codes.includes(each)) : undefined;
  return code === 'TLS_SUSPECTED' || code === 'TLS_REFUSED' ? 'STREAM_BLOCKED' : code;
}

/** Returns the advice for these problems. Rejections are certain, so they go before guesses. */
export function adviceForSeeds(
  codes: readonly (ProblemCode | undefined)[],
  cluster: string,
): string {
  const hints = REFUSALS.filter((code) => codes.includes(code)).map((code) =>
    code === 'WRONG_CLUSTER' ? clusterHint(cluster) : HINTS[code],
  );
  if (hints.length > 0) return [...new Set(hints)].join(', and ');
  return codes.includes('STREAM_CLOSED')
    ? `check that a seed is running (not just its proxy), and ${COMPARE_TLS}`
    : 'check that a seed is running, is not overloaded, and has its port open for UDP and TCP';
}

/** Returns the advice if no seed has an address that this node can use. */
export function adviceForNames(problems: readonly SeedProblem[]): string {
  return problems.some(({ why }) => why.includes('`bind`'))
    ? 'set `bind` to an address in the same IP family: 0.0.0.0 is IPv4, and [::] is IPv6'
    : 'fix these names, or the DNS server or file that defines them';
}

const COMPARE_TLS = 'compare the TLS options of this node and the seeds';

/** A seed sends only a hash of the name of its cluster. */
function clusterHint(cluster: string): string {
  return (
    `this node is in the cluster "${cluster}": check the seed addresses, or set the ` +
    '`cluster` option to the name that `hearsay info` shows on a seed (daemons and applications ' +
    'have different default names)'
  );
}

const HINTS: Readonly<Record<Exclude<Refusal, 'WRONG_CLUSTER'>, string>> = {
  WRONG_KEY:
    "check that the `secret` option is set, and matches the seeds' keys (a generated secret is " +
    'only for one user), or set `insecure` if the seeds have none',
  IDENTITY_REFUSED: 'check the `identity` option and the clock, both here and on the seeds',
  STREAM_BLOCKED: "open the seeds' TCP port as well, or allow more time if a node is overloaded",
  TLS_SUSPECTED: COMPARE_TLS,
  TLS_REFUSED: COMPARE_TLS,
};

/** Returns undefined unless a long seed list is mostly out of date. */
export function staleSeedsWarning(addresses: number, members: number): string | undefined {
  if (addresses - members < Math.max(members, STALE_SEEDS_MIN)) return undefined;
  return (
    `the seed list has ${addresses} addresses, but the cluster size is only ${members}: ` +
    'remove unused addresses, because they slow down joining'
  );
}

/** Trying this many takes a few seconds. */
const STALE_SEEDS_MIN = 256;
