import { exp, ln } from '../logarithm.ts';
import { UsageError } from '../errors.ts';
import type { Random } from '../random.ts';

/** Distribution of one-way latency. */
export type LatencyModel =
  | { readonly type: 'constant'; readonly ms: number }
  | { readonly type: 'uniform'; readonly minMs: number; readonly maxMs: number }
  /** `sigma` is the standard deviation of the logarithm. At 0.5, p99 is 3.2 times the median. */
  | { readonly type: 'lognormal'; readonly medianMs: number; readonly sigma: number };

/** Returns a random one-way latency in ms. */
export type Latency = (random: Random) => number;

/** @throws UsageError BAD_OPTION */
export function latency(model: LatencyModel): Latency {
  switch (model.type) {
    case 'constant': {
      const ms = checkTime(model.ms, 'ms');
      return () => ms;
    }
    case 'uniform': {
      const minMs = checkTime(model.minMs, 'minMs');
      const spanMs = checkTime(model.maxMs, 'maxMs', minMs) - minMs;
      return (random) => minMs + random.float() * spanMs;
    }
    case 'lognormal': {
      const medianMs = checkTime(model.medianMs, 'medianMs');
      const sigma = checkTime(model.sigma, 'sigma');
      return (random) => medianMs * exp(sigma * normal(random));
    }
    default:
      throw new UsageError('BAD_OPTION', 'latency: set the type to constant, uniform or lognormal');
  }
}

/**
 * Returns a sample of the standard normal distribution, by Marsaglia's polar method (1964). The
 * second sample of each pair is not used, so there is no state between calls.
 */
export function normal(random: Random): number {
  for (;;) {
    const x = 2 * random.float() - 1;
    const y = 2 * random.float() - 1;
    const square = x * x + y * y;
    if (square > 0 && square < 1) return x * Math.sqrt((-2 * ln(square)) / square);
  }
}

function checkTime(value: number, name: string, min = 0): number {
  if (Number.isFinite(value) && value >= min) return value;
  throw new UsageError('BAD_OPTION', `latency: ${name} must be at least ${min}, not ${value}`);
}
