/**
 * Large values written in a random scenario during its faults. They are replaced or deleted while
 * other nodes still fetch them, written under several keys, and written just before their author
 * crashes or during partitions.
 */
import type { Random } from '../../../core/index.ts';
import type { NetworkModel } from '../../../core/network/network.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';

export interface LargeWrites {
  readonly faults: readonly ScenarioFault[];
  /** Limits the links, so that large values take time. */
  readonly bandwidth: Pick<NetworkModel, 'bandwidth'>;
  /** Limits the space for values, so that some nodes have no room for all. */
  readonly config: Readonly<Record<string, unknown>>;
}

/**
 * @param random a separate stream, so that the rest of a seed stays nearly the same without values
 */
export function largeWrites(random: Random, options: ProgramOptions): LargeWrites {
  if (random.float() >= SHARE) return { faults: [], bandwidth: {}, config: {} };
  const { faults, fromMs, names, untilMs } = options;
  const isHuge = names.length <= HUGE_NODES_MAX && random.below(10) === 0;
  const sizes = names.length <= SMALL_NODES_MAX ? SIZES : SIZES_OF_MANY;
  const [least, most] = isHuge ? HUGE : sizes[random.below(sizes.length)]!;
  // Few contents, so that several keys and nodes share one.
  const contents = Array.from({ length: 1 + random.below(isHuge ? 1 : CONTENTS_MAX) }, (_, i) => {
    return `${i}*${least + random.below(most - least)}`;
  });
  const isTight = random.below(2) === 0;
  const writes = new LargeWriteScript(random, contents, untilMs);
  const writesMax = isHuge ? 2 : isTight ? 3 * WRITES_MAX : WRITES_MAX;
  for (let left = 1 + random.below(writesMax); left > 0; left--) {
    writes.add(names[random.below(names.length)]!, fromMs + random.below(untilMs - fromMs));
  }
  for (const fault of isHuge ? [] : faults) {
    const place = writeNear(fault, random, names);
    if (place === undefined || writes.count >= AT_FAULTS_MAX) continue;
    writes.add(place.node, Math.min(untilMs, Math.max(fromMs, place.atMs)));
  }
  const bitsPerSecond = [5_000_000, 20_000_000, 100_000_000][random.below(3)]!;
  if (names.length <= SMALL_NODES_MAX && !isHuge && random.below(3) === 0) {
    const places = faults.flatMap((fault) => writeNear(fault, random, names) ?? []);
    const { node = names[0]!, atMs = fromMs } = places[random.below(places.length + 1)] ?? {};
    writes.addBurst(node, Math.min(untilMs, Math.max(fromMs, atMs)));
  }
  return {
    faults: writes.faults,
    bandwidth: isHuge || random.below(4) === 0 ? { bandwidth: { bitsPerSecond } } : {},
    config: isTight ? { valuesBytesMax: most + random.below(most >> 1) } : {},
  };
}

class LargeWriteScript {
  readonly faults: ScenarioFault[] = [];
  readonly #random: Random;
  readonly #contents: readonly string[];
  readonly #untilMs: number;

  constructor(random: Random, contents: readonly string[], untilMs: number) {
    this.#random = random;
    this.#contents = contents;
    this.#untilMs = untilMs;
  }

  get count(): number {
    return this.faults.length;
  }

  /** Adds a write, and sometimes another one of the same key before all nodes have the first. */
  add(node: string, atMs: number): void {
    const random = this.#random;
    const key = KEYS[random.below(KEYS.length)]!;
    const map = random.below(2) === 0 ? 'map-' : '';
    this.#write(node, atMs, `${map}set-large`, `${key}=${this.#content()}`);
    if (random.below(2) === 0) return;
    const laterMs = Math.min(this.#untilMs, atMs + 1 + random.below(LATER_MS_MAX));
    switch (random.below(3)) {
      case 0:
        return this.#write(node, laterMs, `${map}delete`, key);
      case 1:
        return this.#write(node, laterMs, `${map}set`, `${key}=${this.count}`);
      default:
        return this.#write(node, laterMs, `${map}set-large`, `${key}=${this.#content()}`);
    }
  }

  /** Adds so many values that a member which misses their mail fetches them in batches. */
  addBurst(node: string, atMs: number): void {
    const map = this.#random.below(2) === 0 ? 'map-' : '';
    for (let i = 0; i < BURST_WRITES; i++) {
      this.#write(node, atMs, `${map}set-large`, `u${i}=${i}*${513 + this.#random.below(4000)}`);
    }
  }

  #write(node: string, atMs: number, command: string, argument: string): void {
    this.faults.push({ atMs, type: 'command', node, command, argument });
  }

  #content(): string {
    return this.#contents[this.#random.below(this.#contents.length)]!;
  }
}

/** A write just before a node fails, or during a partition. */
function writeNear(fault: ScenarioFault, random: Random, names: readonly string[]) {
  if (random.below(2) === 0) return undefined;
  const { type } = fault;
  if (type === 'crash' || type === 'power-off' || type === 'pause' || type === 'restart') {
    return { node: fault.node, atMs: fault.atMs - random.below(BEFORE_MS_MAX) };
  }
  if (type === 'partition' || type === 'pair-cut' || type === 'one-way-cut') {
    const atMs = fault.atMs - BEFORE_MS_MAX + random.below(CUT_MS_MAX);
    return { node: names[random.below(names.length)]!, atMs };
  }
  return undefined;
}

/** Fraction of scenarios. They take longer than others. */
const SHARE = 0.2;
/** Ranges in bytes: one chunk, around the limit of mail, several chunks, many chunks. */
const SIZES = [
  [600, 10_000],
  [10_000, 60_000],
  [59_000, 67_000],
  [60_001, 200_000],
  [60_001, 300_000],
] as const;
const SMALL_NODES_MAX = 12;
/** Smaller, so that a scenario of forty nodes takes no longer. */
const SIZES_OF_MANY = [
  [600, 10_000],
  [10_000, 60_000],
  [60_001, 130_000],
] as const;
const HUGE = [1_000_000, 2_000_000] as const;
const HUGE_NODES_MAX = 8;
const CONTENTS_MAX = 8;
const WRITES_MAX = 6;
const BURST_WRITES = 24;
const AT_FAULTS_MAX = 10;
/** `k0` is also used for small values. */
const KEYS = ['v0', 'v1', 'v2', 'k0'] as const;
/** Longer than most values take to arrive. */
const LATER_MS_MAX = 2_000;
const BEFORE_MS_MAX = 500;
const CUT_MS_MAX = 10_000;
