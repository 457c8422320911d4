import type { SiteName } from '../../test/kernel/lock-sites.ts';

/** One measurement beside its target. */
export interface Measurement {
  readonly what: string;
  /** Conditions: number of nodes, runs, seeds. */
  readonly on: string;
  readonly measured: string;
  readonly target: string;
  /** Undefined if there is no target. */
  readonly met?: boolean | undefined;
  /** Values for a chart. */
  readonly figures?: Readonly<Record<string, string | number | boolean>>;
}

export interface BenchOptions {
  /** A tenth of the runs, to check that the benchmark works. */
  readonly quick: boolean;
  /** `bench/load/options.ts` describes this option and the following ones. */
  readonly works?: readonly string[] | undefined;
  readonly systems?: readonly string[] | undefined;
  readonly phases?: readonly string[] | undefined;
  readonly sites?: readonly SiteName[] | undefined;
  readonly members?: readonly number[] | undefined;
  readonly rounds?: number | undefined;
  readonly seconds?: number | undefined;
  readonly profile?: string | undefined;
}

/** A group of measurements, yielded one by one. */
export type Bench = (options: BenchOptions) => Iterable<Measurement> | AsyncIterable<Measurement>;

/** Seeds 1 … count; with `quick` a tenth of them, at least two. */
export function seeds(count: number, { quick }: BenchOptions): number[] {
  return Array.from({ length: quick ? Math.max(2, count / 10) : count }, (_, i) => i + 1);
}

export function seconds(ms: number, digits = 2): string {
  return `${(ms / 1000).toFixed(digits)} s`;
}

export function count(value: number): string {
  return Math.round(value).toLocaleString('en');
}

export function lossText(loss: number): string {
  return loss === 0 ? 'no loss' : `${loss * 100} % loss`;
}
