/** How the counting processes find each other, who grants their locks, and what they save. */
import type { DiscoveryOptions } from '../../../../cluster/options/join-cluster-options.ts';
import type { Referee } from '../../../../cluster/options/referee.ts';
import type { SeedsFunction, SeedsRequest } from '../../../../cluster/options/seeds-function.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { memoryReferee } from '../../../../sim/testing/memory-referee.ts';
import type { World } from '../../../../sim/testing/world.ts';
import type { Counter } from './counter.ts';

/** The `config` of a scenario. By default, voters discover each other as on one machine. */
export type Setup = {
  /** The addresses of so many processes are fixed seeds. */
  readonly seedCount?: number;
  /** A referee grants the locks. Seeds come from a function, or from its table of processes. */
  readonly referee?: 'function' | 'table';
  /** Members have a `dataDir`, and may make their writes `durable`. */
  readonly disk?: 'plain' | 'durable';
};

export function isOneMachine({ referee, seedCount }: Setup): boolean {
  return referee === undefined && seedCount === undefined;
}

interface Row {
  readonly id: string;
  readonly address: string;
  readonly version: string;
  readonly untilMs: number;
}

/** Provides the seeds and the referee of one run. */
export class Infrastructure {
  readonly #scenario: Scenario;
  readonly #world: World;
  readonly #counters: readonly Counter[];
  readonly #store = memoryReferee();
  readonly #rows = new Map<string, Row>();

  constructor(scenario: Scenario, world: World, counters: readonly Counter[]) {
    this.#scenario = scenario;
    this.#world = world;
    this.#counters = counters;
  }

  optionsFor(self: Counter): DiscoveryOptions {
    const { disk, referee, seedCount }: Setup = this.#scenario.config;
    const listed = this.#world.processes.slice(0, seedCount).map(({ ip }) => ip);
    // Such a function gives the voters no list, so the referee decides alone.
    const running = (): string[] =>
      this.#counters.filter((one) => one.runs && !one.isGuest).map(({ name }) => name);
    return {
      ...(seedCount !== undefined && { seeds: listed }),
      ...(referee === 'function' && { seeds: running, referee: this.#referee(self) }),
      ...(referee === 'table' && { referee: { ...this.#referee(self), seeds: this.#table(self) } }),
      ...(disk !== undefined && !self.isGuest && { dataDir: 'data' }),
    };
  }

  #referee(self: Counter): Referee {
    return {
      read: async (request) => {
        this.#reach(self);
        return this.#store.read(request);
      },
      replace: async (request) => {
        this.#reach(self);
        const answer = await this.#store.replace(request);
        if (answer.record !== undefined) self.ledMs = this.#world.elapsedMs;
        return answer;
      },
    };
  }

  /** As with Postgres, each process renews its row whenever it reads the others. */
  #table(self: Counter): SeedsFunction {
    const list = async ({ address, id }: SeedsRequest): Promise<string[]> => {
      this.#reach(self);
      const nowMs = this.#world.elapsedMs;
      this.#rows.set(id, { id, address, version: `${nowMs}`, untilMs: nowMs + EXPIRY_MS });
      const listEntries = [...this.#rows.values()].filter(({ untilMs }) => untilMs > nowMs);
      const addresses = [...new Set(listEntries.map((row) => row.address))];
      return Object.assign(addresses, { listEntries, isRefereed: true });
    };
    const remove = async ({ id }: SeedsRequest): Promise<void> => {
      this.#reach(self);
      this.#rows.delete(id);
    };
    return Object.assign(list, { expiryMs: EXPIRY_MS, remove });
  }

  /** Throws during a `lose-referee` command, which also holds for a process that restarts. */
  #reach({ name }: Counter): void {
    for (const fault of this.#scenario.faults) {
      if (fault.type !== 'command' || fault.command !== 'lose-referee') continue;
      const sinceMs = this.#world.elapsedMs - fault.atMs;
      if (fault.node === name && sinceMs >= 0 && sinceMs < Number(fault.argument))
        throw new Error('the referee is unreachable');
    }
  }
}

/** Outlasts every fault, because a process whose row has expired counts as gone. */
const EXPIRY_MS = 60_000;
