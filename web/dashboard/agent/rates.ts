/** Turns counters that only grow into values for each second. */
import type { AgentInfo } from '../../../src/agent/client/agent-info.ts';

export interface Sample {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly info: AgentInfo;
}

/** Name of a line, and the counter behind it. */
export type Counters = readonly ((info: AgentInfo) => number)[];

/** Returns the times in seconds, then the rate of each counter between two samples. */
export function ratesOf(samples: readonly Sample[], counters: Counters): [number[], ...number[][]] {
  const pairs = samples.slice(1).flatMap((sample, i) => {
    const before = samples[i]!;
    // After a restart, the counters begin at 0.
    const isSame = before.info.nodeId === sample.info.nodeId && sample.at > before.at;
    return isSame ? [{ before, sample }] : [];
  });
  const rateOf = (read: Counters[number]): number[] =>
    pairs.map(({ before, sample }) => {
      return ((read(sample.info) - read(before.info)) * 1000) / (sample.at - before.at);
    });
  return [pairs.map(({ sample }) => sample.at / 1000), ...counters.map(rateOf)];
}
