/**
 * Events published in a random scenario during its faults: few origins, some events with a key,
 * some bursts, and some events just before their node crashes.
 */
import type { Random } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';

/**
 * @param random a separate stream, so that the rest of a seed is the same with and without events
 */
export function topicEvents(random: Random, options: ProgramOptions): ScenarioFault[] {
  const { faults, fromMs, names, untilMs } = options;
  if (random.float() >= SHARE) return [];
  const origins = Array.from({ length: 1 + random.below(ORIGINS_MAX) }, () => {
    return names[random.below(names.length)]!;
  });
  const events: ScenarioFault[] = [];
  const burst = (node: string, atMs: number): void => {
    const count = random.below(3) === 0 ? 1 + random.below(BURST_MAX) : 1;
    for (let i = 0; i < count; i++) {
      const key = random.below(3) === 0 ? `k${random.below(KEYS)}` : '';
      const bytes = SIZES[random.below(SIZES.length)]!;
      const argument = `${key}=${events.length}*${bytes}`;
      events.push({ atMs, type: 'command', node, command: 'publish', argument });
    }
  };
  for (let left = 1 + random.below(BURSTS_MAX); left > 0; left--) {
    const atMs = fromMs + random.below(untilMs - fromMs);
    burst(origins[random.below(origins.length)]!, atMs);
  }
  for (const fault of faults) {
    if (fault.type !== 'crash' && fault.type !== 'power-off') continue;
    if (random.below(2) === 0) burst(fault.node, Math.max(fromMs, fault.atMs - random.below(50)));
  }
  const hasLarge = names.length <= LARGE_NODES_MAX && random.float() < LARGE_SHARE;
  for (let left = hasLarge ? 1 + random.below(LARGE_MAX) : 0; left > 0; left--) {
    // Beside another event, so that it must keep its order, or meets the same crash.
    const other = events[random.below(events.length)]!;
    const key = random.below(4) === 0 ? 'k0' : '';
    const bytes = LARGE_SIZES[random.below(LARGE_SIZES.length)]!;
    const argument = `${key}=${left}*${bytes - LENGTH_BYTES}`;
    if (other.type === 'command') events.push({ ...other, argument });
  }
  return events;
}

/** Fraction of scenarios. The others test membership alone. */
const SHARE = 0.3;
const ORIGINS_MAX = 4;
const BURSTS_MAX = 30;
const BURST_MAX = 20;
const KEYS = 3;
/** Fraction of the scenarios with events. Each node gets its own copy, so they are small. */
const LARGE_SHARE = 0.4;
const LARGE_NODES_MAX = 30;
const LARGE_MAX = 4;
/** Bytes: the most that a stream message takes, the least that needs a channel, and the limit. */
const LARGE_SIZES = [64_512, 64_513, 200_000, 2 ** 20];
/** The body of a scenario's event starts with the length of its text. */
const LENGTH_BYTES = 3;
/** Number of repetitions of a number of one to three digits. The last needs more than a packet. */
const SIZES = [1, 1, 10, 100, 300, 1500];
