/** Reasons why a seed has not accepted a joining node, and the advice for them. */

export interface SeedProblem {
  readonly code: ProblemCode;
  readonly why: string;
}

/** Later codes are more precise. A seed keeps the most precise one. */
export const PROBLEMS = {
  UNRESOLVED: 'cannot be resolved',
  UNREACHABLE: 'does not answer',
  STREAM_CLOSED: 'closes TCP connections without a reply: it has stopped, or only it uses TLS',
  STREAM_BLOCKED: 'answers by UDP but not by TCP',
  TLS_REFUSED: 'cannot be used',
  IDENTITY_REFUSED: 'refuses this node',
  WRONG_KEY: 'has another key, or none',
  WRONG_CLUSTER: 'belongs to another cluster',
};
export type ProblemCode = keyof typeof PROBLEMS;

/** Waiting cannot help with these. If seeds differ, the error has the first code. */
export const FINAL_CODES = [
  'STREAM_BLOCKED',
  'TLS_REFUSED',
  'WRONG_KEY',
  'WRONG_CLUSTER',
  'IDENTITY_REFUSED',
] as const;
export type FinalCode = (typeof FINAL_CODES)[number];

export const ONLY_SEED_USES_TLS =
  'closes TCP connections without a reply, probably because only it uses TLS';

export function isFinal(code: ProblemCode | undefined): boolean {
  return FINAL_CODES.some((finalCode) => finalCode === code);
}

/** Returns the advice for these problems. Rejections are certain, so they go before guesses. */
export function adviceForSeeds(codes: readonly (ProblemCode | undefined)[]): string {
  const hints = FINAL_CODES.filter((code) => codes.includes(code)).map((code) => HINTS[code]);
  if (hints.length > 0) return hints.join(', and ');
  return codes.includes('STREAM_CLOSED')
    ? `check that a seed is running, also behind a proxy, and ${HINTS.TLS_REFUSED}`
    : 'check that a seed is running and that its port is open for UDP and TCP';
}

const HINTS: Readonly<Record<FinalCode, string>> = {
  WRONG_CLUSTER: 'check the option `cluster` and the addresses of the seeds',
  WRONG_KEY: 'check the option `secret` and the keys of the seeds',
  IDENTITY_REFUSED: 'check the option `identity` and the clock, here and at the seeds',
  STREAM_BLOCKED: 'open the TCP port of the seeds, not only the UDP port',
  TLS_REFUSED: 'compare the TLS options of this node and the seeds',
};
