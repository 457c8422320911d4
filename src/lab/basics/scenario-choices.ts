/** Random choices for one scenario: times, nodes and addresses. */
import { type Address, type Random, streamed } from '../../core/index.ts';
import { addressOf } from '../../sim/simulation.ts';
import type { NetworkModel } from '../../core/network/network.ts';
import type { ScenarioFault, ScenarioNode } from '../../sim/scenario/scenario.ts';

export type TimeSpan = readonly [fromMs: number, untilMs: number];

export interface ScenarioChoicesOptions {
  /** Number of nodes that start at the beginning. */
  readonly nodes: number;
  /** Number of seeds; they are the first nodes. */
  readonly seeds: number;
  readonly network: NetworkModel;
  /** Earliest start of a fault. */
  readonly fromMs: number;
  /** Time at which all faults have ended. */
  readonly untilMs: number;
  /**
   * Few faults, so that there is time without any. The seeds then have none, because others need
   * them.
   */
  readonly hasFewFaults: boolean;
  /** One seed only, which is replaced at the end by a machine with a wrong clock. */
  readonly isSeedReplaced: boolean;
  /** Number of zones, if the nodes use the option `zones`. */
  readonly zones?: number | undefined;
}

/** Draws numbers and items from a random stream. */
export class Choices {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** An integer, 0 … limit − 1. */
  below(limit: number): number {
    return this.#random.below(limit);
  }

  between(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  chance(probability: number): boolean {
    return this.#random.float() < probability;
  }

  pick<T>(of: readonly T[]): T {
    return of[this.below(of.length)]!;
  }

  /** Draws different items in random order. */
  pickSome<T>(of: readonly T[], count: number): T[] {
    const left = [...of];
    return Array.from({ length: Math.min(count, left.length) }, () => {
      return left.splice(this.below(left.length), 1)[0]!;
    });
  }
}

export class ScenarioChoices extends Choices {
  /** Nodes that start at the beginning. */
  readonly allNames: readonly string[];
  /** Nodes that may have faults. All of them recover. */
  readonly names: readonly string[];
  /** The node with a clock that may be wrong by a year, if any. The seeds then have no faults. */
  readonly wrongYearNode: string | undefined;
  /** True if all clocks stay within seconds. */
  readonly areClocksNear: boolean;
  /** Nodes that may fail for good, each once. They are never seeds. */
  readonly expendable: string[];
  /** Nodes that join late, and nodes in name conflicts. */
  readonly extraNodes: ScenarioNode[] = [];
  /** The network without faults. */
  readonly network: NetworkModel;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly #seeds: number;
  readonly #zones: number | undefined;
  /** Nodes without UDP. */
  readonly #streamOnly: ReadonlySet<string>;
  #addresses: number;

  constructor(random: Random, options: ScenarioChoicesOptions) {
    super(random);
    const { nodes, seeds, network, fromMs, untilMs, isSeedReplaced, hasFewFaults } = options;
    this.#seeds = seeds;
    const all = Array.from({ length: nodes }, (_, i) => `n${i}`);
    this.allNames = all;
    this.#zones = options.zones;
    const spare = Math.max(0, nodes - Math.max(seeds, NODES_MIN));
    const doomed = Math.min(EXPENDABLE_MAX, this.below(spare + 1));
    const names = all.slice(0, nodes - doomed);
    // Joining nodes get the time from a seed, so the clocks of seeds must be right.
    const isYearsOff =
      !isSeedReplaced && this.chance(WRONG_YEAR) && names.length >= seeds + NODES_MIN;
    const isSpared = isYearsOff || (hasFewFaults && names.length >= seeds + NODES_MIN);
    this.names = isSpared ? names.slice(seeds) : names;
    this.wrongYearNode = isYearsOff ? this.pickNode() : undefined;
    this.areClocksNear = !isYearsOff && this.chance(CLOCKS_NEAR);
    this.expendable = all.slice(nodes - doomed);
    this.network = network;
    this.fromMs = fromMs;
    this.untilMs = untilMs;
    this.#addresses = nodes;
    const isBlocked = this.chance(STREAM_ONLY);
    const behind = isBlocked ? this.pickSome(all.slice(seeds), this.between(1, nodes)) : [];
    this.#streamOnly = new Set(behind);
  }

  pickNode(): string {
    return this.pick(this.names);
  }

  randomTime(): number {
    return this.between(this.fromMs, this.untilMs);
  }

  /** Mostly some seconds, sometimes minutes. */
  randomSpan(lengthMsMax = 150_000): TimeSpan {
    const most = this.chance(0.6) ? Math.min(lengthMsMax, 15_000) : lengthMsMax;
    const atMs = this.between(this.fromMs, this.untilMs - 1);
    return [atMs, Math.min(this.untilMs, atMs + this.between(1, most))];
  }

  /** Latest restart of a node. A seed must restart early, because joining nodes look for it. */
  restartDeadline(node: string, downMs: number): number {
    return this.mayMove(node) ? this.untilMs : Math.min(this.untilMs, downMs + SEED_DOWN_MS_MAX);
  }

  /** True if the node may change its address. Seeds may not. */
  mayMove(node: string): boolean {
    return Number(node.slice(1)) >= this.#seeds;
  }

  /** Undefined in a scenario without zones. */
  zoneOf(node: string): string | undefined {
    return this.#zones === undefined ? undefined : `z${Number(node.slice(1)) % this.#zones}`;
  }

  /** An address that no node has used. A node without UDP keeps that limitation. */
  newAddress(node?: string): Address {
    return this.#at(this.#addresses++, node);
  }

  /** First address of a node. */
  initialAddress(node: string): Address {
    return this.#at(Number(node.slice(1)), node);
  }

  #at(index: number, node: string | undefined): Address {
    const address = addressOf(index);
    return node !== undefined && this.#streamOnly.has(node) ? streamed(address) : address;
  }
}

/** Creates one fault, with its end if it has one. */
export type FaultGenerator = (choices: ScenarioChoices) => readonly ScenarioFault[];

/** Shorter than the time without faults that checkers wait for. */
const SEED_DOWN_MS_MAX = 45_000;
const WRONG_YEAR = 0.35;
/** Otherwise the data checker could not run in most scenarios. */
const CLOCKS_NEAR = 0.6;
/** Fraction of scenarios with nodes that have no UDP. They are never seeds. */
const STREAM_ONLY = 0.2;
/** At least two nodes remain. */
const NODES_MIN = 2;
const EXPENDABLE_MAX = 3;
