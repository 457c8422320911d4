/** What the checkers know of processes, calls and handlers. Times are those of the world. */
import type { Cluster } from '../../../../cluster/cluster.ts';
import type { Signal } from '../../../../cluster/io.ts';
import type { Load } from './load.ts';

export type Skill = 'plan' | 'step';

/** One life of a process. */
export interface Agent {
  readonly name: string;
  readonly cluster: Cluster;
  readonly leaveTimeoutMs: number;
  /** Time of its call of `leave()`. */
  leaveMs: number;
  isDown: boolean;
}

/** One command `load`. */
export interface Batch {
  readonly caller: Agent;
  readonly load: Load;
  readonly startMs: number;
  /** Without nested calls. */
  readonly calls: Call[];
}

export interface Call {
  /** Its index in `History.calls`, and its payload. */
  readonly id: number;
  readonly caller: Agent;
  readonly skill: Skill;
  readonly load: Load;
  readonly key: string | undefined;
  /** The member of a direct call. */
  readonly to: string | undefined;
  /** The planner's run that makes it. */
  readonly parent: Run | undefined;
  readonly startMs: number;
  /** Undefined if it's made without this option. */
  readonly timeoutMs: number | undefined;
  readonly idleMs: number | undefined;
  /** For a nested call, at most that of its parent. Reading an item may move it. */
  deadlineMs: number;
  /** True if its deadline had passed before it moved. Items that had arrived are still read. */
  hasLapsed?: boolean;
  signal?: Signal | undefined;
  /** The workers that have declined it, in order. */
  readonly declines: { readonly agent: Agent; readonly atMs: number }[];
  /** Last time at which it was seen waiting for an earlier call with its key. */
  behindMs: number;
  /** The workers that its caller has listed without a break since then. */
  listed: readonly string[];
  /** A declined run doesn't count. */
  run?: Run | undefined;
  /** Items that the reader has taken. */
  read: number;
  /** Infinity while the reader is busy with an item. */
  awaitedMs: number;
  endMs: number;
  /** `ok`, `break` or an error code. */
  outcome?: string;
}

/** One run of a handler. */
export interface Run {
  readonly call: Call;
  readonly agent: Agent;
  readonly startMs: number;
  /** According to its `leftMs`, and then to the items that its caller has read. */
  deadlineMs: number;
  /** The last call of a planner. */
  nested?: Call;
  /** True if it ignores its signal. */
  readonly hangs: boolean;
  /** Items that it has yielded. */
  made: number;
  /** Infinity unless it's suspended at a `yield`. */
  yieldedMs: number;
  endMs: number;
  outcome?: 'returned' | 'threw' | 'aborted';
}

/** What the workers pass to `Declined`. */
export const RETRY_AFTER_MS = 1500;
/** The fields of the error for a poisonous call. */
export const BAD_INPUT = { message: 'bad input', status: 422, data: 'poison' } as const;
