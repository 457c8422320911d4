/** Scenarios: complete runs as JSON data. */
import type { Address } from '../../core/index.ts';
import type { NetworkModel } from '../../core/network/network.ts';
import type { BrokenMinorityOptions } from '../checkers/broken-minority.ts';
import type { DataAgreementOptions } from '../checkers/data-agreement.ts';
import type { CpuModel } from '../cpu/cpu-model.ts';
import type { Fault } from '../faults/fault.ts';
import type { Topology } from './topology.ts';

export interface Scenario {
  readonly version: 1;
  readonly title?: string;
  readonly description?: string;
  /** Name of the program that wrote the scenario. A replay reports if it differs. */
  readonly build: string;
  readonly seed: number;
  /** Name of the design. */
  readonly design: string;
  /** Design options for all nodes. */
  readonly config: Readonly<Record<string, unknown>>;
  /** A number starts nodes n0, n1, … simultaneously, with n0 as the seed. */
  readonly nodes: number | readonly ScenarioNode[];
  /**
   * `seeded`: nodes join through their seeds. `converged`: all nodes without `atMs` already know
   * each other. Default: `seeded`.
   */
  readonly start?: 'seeded' | 'converged';
  /** Sets `node.peers` in a custom protocol. Default: `full`. */
  readonly topology?: Topology;
  readonly network: NetworkModel;
  /** Makes computing take time. Default: it's free. */
  readonly cpu?: CpuModel;
  readonly faults: readonly ScenarioFault[];
  /**
   * A timeline with shares of the nodes or churn, as written. Each run draws its faults and
   * newcomers from its own seed, and lists them in `run.scenario`.
   */
  readonly timeline?: readonly object[];
  /** When churn replaces nodes. Errors in member lists are measured in each second half. */
  readonly churnPeriods?: readonly { readonly fromMs: number; readonly toMs: number }[];
  readonly untilMs: number;
  readonly checks: readonly ScenarioCheck[];
  /** Encodes every message. The trace hash stays the same. */
  readonly wire?: boolean;
  /** Adds the replay protection used with encryption. */
  readonly security?: boolean;
  /** Mean interval at which each log is replaced with a snapshot. Default: never. */
  readonly snapshotEveryMs?: number;
}

export interface ScenarioNode {
  readonly name: string;
  /** Name of the member, if several nodes claim one name. Default: `name`. */
  readonly member?: string;
  /** Milliseconds after the start; default 0. */
  readonly atMs?: number;
  /** For a newcomer of churn: the node whose place it takes. */
  readonly replaces?: string;
  readonly address?: Address;
  readonly cluster?: string;
  /** Zone for per-zone latencies. Default: none. */
  readonly zone?: string;
  /** Options for this node, on top of the scenario's. */
  readonly config?: Readonly<Record<string, unknown>>;
}

/** A fault or design command, with its time since the start. */
export type ScenarioFault = { readonly atMs: number } & (
  | Fault
  | {
      readonly type: 'command';
      readonly node: string;
      readonly command: string;
      /** Argument of the command, such as the name of a member. */
      readonly argument?: string;
    }
);

export type ScenarioCheck =
  | { readonly type: 'completeness'; readonly boundMs: number }
  | { readonly type: 'accuracy'; readonly graceMs: number }
  | { readonly type: 'no-resurrection' }
  | { readonly type: 'convergence'; readonly boundMs: number; readonly counters?: boolean }
  | { readonly type: 'bounded'; readonly timersMax: number }
  | { readonly type: 'one-life'; readonly boundMs: number }
  | { readonly type: 'invariants' }
  | { readonly type: 'departure'; readonly boundMs: number }
  | { readonly type: 'no-ghosts'; readonly boundMs?: number }
  | { readonly type: 'no-stuck-suspicion'; readonly boundMs: number }
  | { readonly type: 'no-false-failure' }
  | { readonly type: 'watched-crash'; readonly boundMs: number }
  | ({ readonly type: 'broken-minority' } & BrokenMinorityOptions)
  | ({ readonly type: 'data' } & DataAgreementOptions);
