import type { Address, Host } from '../core/index.ts';
import type { HearsayEvent, HearsayMessage } from './protocol/features.ts';
import type { HearsayProtocol } from './protocol/protocol.ts';
import type { CallCounts, Tracing } from '../membership/api/diagnostics.ts';
import type { Tags } from '../membership/members/member-info.ts';
import type { BuiltInAnswers } from '../features/queries/api/queries.ts';
import type { BuiltInHandlers } from '../features/send/api/receive.ts';
import type { LockPlatform } from '../features/locks/api/lock-node.ts';
import type { DiskHost } from '../features/state/locked/own-disk.ts';
import type { PortResult } from '../membership/discovery/report.ts';
import type { DiscoveryPlan } from '../membership/joining/discovery.ts';
import type { Source } from './discovery/source.ts';
import type { Detach, WrapPromise } from '../membership/api/node-handle.ts';

/** Runs one instance of the hearsay protocol. */
export interface HearsayHost extends Host<HearsayProtocol, HearsayMessage, HearsayEvent> {
  /** For reading. */
  readonly protocol: HearsayProtocol;
}

/** Start values of a new instance of the node. */
export interface NodeInstanceOptions {
  readonly tags: Tags;
  /** True if there is a source. Its addresses follow when the instance is open. */
  readonly awaitsSeeds: boolean;
  /** Members that the previous instance knew. */
  readonly knownAddresses: readonly Address[];
}

/** Addresses of seeds, and the seeds that could not be resolved. */
export interface ResolvedSeeds {
  readonly addresses: readonly Address[];
  readonly unresolved: readonly UnresolvedSeed[];
}

export interface UnresolvedSeed {
  readonly seed: string;
  readonly why: string;
  /** True if the lookup got no answer. That a name doesn't exist is an answer. */
  readonly hasFailed?: boolean | undefined;
}

/** Sockets, DNS and timers for the API. A simulated world has its own implementation. */
export interface Platform extends LockPlatform, DiskHost {
  /** Opens the sockets and starts an instance. Uses the addresses of the previous instance. */
  open(options: NodeInstanceOptions): Promise<HearsayHost>;
  /**
   * Resolves seeds. If one fails, its last known addresses are returned. Calls `onFound` as soon as
   * a part of the addresses is known, because other names can take long.
   */
  resolve(
    seeds: readonly string[],
    onFound?: (addresses: readonly Address[]) => void,
  ): Promise<ResolvedSeeds>;
  /** Sources for the instance that has just opened, beside the option `seeds`. */
  sources?(): readonly Source[];
  /** For a node that doesn't use discovery. Default: `never`. */
  readonly startsAlone?: DiscoveryPlan['startsAlone'] | undefined;
  /**
   * Opens a connection and keeps it. The kernel accepts for a blocked process, too. Reports `open`
   * then, and the cause if none is accepted soon or when it ends. Returns a function to stop this.
   */
  watchPort(address: Address, report: (result: PortResult) => void): () => void;
  /** Reports at intervals why a certificate is not valid, or that it is. Returns its stop. */
  watchCredentials?(report: (of: 'tls' | 'identity', why: string | undefined) => void): () => void;
  /** True if the data directory has all state and map entries of the last instance. */
  readonly hasSavedData?: boolean;
  /** Resolves when all saved records are on disk. Undefined without a data directory. */
  readonly syncDisk?: (() => Promise<void>) | undefined;
  /** True in a build, whose writes and events are meant to have no effect. */
  readonly isBuild?: boolean;
  /** Resolves when the records so far would survive the process. Undefined without `dataDir`. */
  flushDisk?(): Promise<void> | undefined;
  /** Answers queries with a reserved name, such as `hearsay:keys`. */
  readonly builtInAnswers?: BuiltInAnswers;
  /** The same for messages. */
  readonly builtInHandlers?: BuiltInHandlers;
  /** Gets each promise of the API: a simulation must run for it, and a guest's process stays. */
  readonly wrapPromise?: WrapPromise;
  /** Reports calls to the subscribers of `node:diagnostics_channel`. */
  readonly tracing?: Tracing;
  /** Where the node counts its locks and jobs, if the platform has metrics. */
  readonly calls?: CallCounts;
  /** Shows a warning about wrong use, if the node has no logger. */
  readonly warn?: (text: string) => void;
  /**
   * Returns a promise for the end of this turn of the event loop, if the turn has lasted long. A
   * call that would resolve at once awaits it, so that a loop of such calls lets input through.
   */
  yieldIfBusy?(): Promise<void> | undefined;
  /** Call it in a microtask. Calls `callback` once none is left, which is sooner than `after`. */
  afterMicrotasks?(callback: () => void): void;
  /** Calls `run` outside the async context of the caller, as `after` does with its callback. */
  readonly detach?: Detach;
  /** Returns a function that calls `run` with the stores of this caller, but outside its locks. */
  keepContext?(): <R>(run: () => R) => R;
  /** Milliseconds from any start. Never goes back. */
  now(): number;
  /** Like `now`, but it jumps with the wall clock. Optional. */
  wallMs?(): number;
  /** Calls `callback` after a delay, and after waiting input. Returns a function to cancel it. */
  after(delayMs: number, callback: () => void): () => void;
}
