import { secondsText } from '../../core/quantity-text.ts';
import { RunError } from '../run-error.ts';
import type { Fault } from '../faults/fault.ts';
import { lineText, type LogLine } from './world-log.ts';

/** A fault scheduled for `atMs` milliseconds into the simulation. */
export type TimedFault = { readonly atMs: number } & Fault;

/** A world's state, for error messages. */
export interface WorldStatus {
  readonly seed: number;
  readonly elapsedMs: number;
  readonly trace: string;
  readonly faults: readonly TimedFault[];
  readonly log: readonly LogLine[];
  /** The `WorldOptions` that reproduce this world. */
  readonly options: object;
}

/** Enough lines to see the cause without scrolling. */
const LINES_SHOWN = 12;
const FAULTS_SHOWN = 30;

/**
 * A failure in a simulated world. The message says what happened, when, and how to reproduce it.
 */
export class WorldError extends Error {
  override readonly name: string = 'WorldError';
  /** The error message, without the dump of the simulation state. */
  readonly summary: string;
  /** The world's random seed, for reproducing the failure. */
  readonly seed: number;
  /** Simulated time elapsed, in ms. */
  readonly elapsedMs: number;

  constructor(what: string, status: WorldStatus, cause?: unknown) {
    const summary = `${what}${causeText(cause)}`;
    const options = Object.entries(status.options).map(
      ([name, value]) => `${name}: ${JSON.stringify(value)}`,
    );
    const again = `To reproduce it, run the same test in new World({ ${options.join(', ')} }).`;
    super(`${summary}\n${describeWorld(status)}\n${again}`, { cause });
    this.summary = summary;
    this.seed = status.seed;
    this.elapsedMs = status.elapsedMs;
  }
}

/** Describes a world in some lines: time, seed, faults and the last lines of the log. */
export function describeWorld({ seed, elapsedMs, trace, faults, log }: WorldStatus): string {
  const shown = faults.slice(-FAULTS_SHOWN);
  const hidden = faults.length - shown.length;
  return [
    `  at ${secondsText(elapsedMs, 3)} with seed ${seed}, trace ${trace}`,
    ...(faults.length > 0 ? ['  faults:'] : []),
    ...(hidden > 0 ? [`    (${hidden} earlier faults omitted)`] : []),
    ...shown.map((fault) => `    ${faultText(fault)}`),
    ...(log.length > 0 ? ['  last lines of the log:'] : []),
    ...log.slice(-LINES_SHOWN).map((line) => `    ${lineText(line)}`),
  ].join('\n');
}

/** The fault as JSON, as `faults` of a world takes it. */
export function faultText({ atMs, ...fault }: TimedFault): string {
  return JSON.stringify({ atMs, ...fault });
}

function causeText(cause: unknown): string {
  if (cause instanceof RunError || cause === undefined) return '';
  return `: ${cause instanceof Error ? cause.message : JSON.stringify(cause)}`;
}
