/** Types for writing a custom protocol. */
/* oxlint-disable typescript/no-explicit-any -- A first program should need no casts. */

/** The exports of a file for `--design`. */
export interface GossipModule<State = any, Measures extends object = object> {
  readonly default: LabProgram;
  /** Returns numbers, with the same keys in every round. */
  readonly measure?: ((world: GossipWorld<State>) => Measures) | undefined;
  /** Throws to report a violation. It replaces the built-in checks. */
  readonly check?: ((world: GossipWorld<State>) => void) | undefined;
  /** Return true to end a `sim converge` run, which then reports the round it reached. */
  readonly done?: GossipDone<State> | UnrelatedExport;
  /** The faults that `sim search` may inject, such as `['loss', 'pause']`. */
  readonly faults?: readonly string[] | undefined;
}

/** A file's `done` export. It's called once per round, and needs `state()`. */
export type GossipDone<State = any> = (world: GossipWorld<State>) => boolean;

/** Any value, because older files may use the name for something else. */
type UnrelatedExport = object | string | number | bigint | boolean | symbol | null | undefined;

/** What `measure`, `check` and `done` see once per round. It is read-only. */
export interface GossipWorld<State = any> {
  /** The `state()` of each running node, by name. */
  readonly states: Readonly<Record<string, State>>;
  /** The current round. In round 0, no message has arrived yet. */
  readonly round: number;
  /** Milliseconds since the run began. */
  readonly now: number;
  /** Every `write` call so far. */
  readonly writes: readonly GossipWrite[];
  readonly isFinal: boolean;
}

export interface GossipWrite {
  readonly node: string;
  readonly key: string;
  readonly value: string;
  readonly atMs: number;
}

/** The default export of a file for `--design`. It is called each time a node starts. */
export type LabProgram<Message = any, Options = any> = (
  node: LabNode<Message>,
  options: Options,
) => GossipAgent<Message> & {
  /** Returns the node's state as any JSON value. Called once per round. */
  readonly state?: () => unknown;
};

/** The node that the lab passes to a program. */
export interface LabNode<Message = any> extends GossipNode<Message> {
  /** The node's index, starting at 0. */
  readonly index: number;
  /** The number of nodes in the network. */
  readonly count: number;
  /** Returns up to `count` different random peers, in constant time per peer. */
  pickPeers(count: number): string[];
  /** Formats its arguments like `console.log`. */
  log(...parts: unknown[]): void;
}

/** A program that needs only a `GossipNode`, which is easier to mock than a `LabNode`. */
export type GossipProgram<Message = any, Options = any> = (
  node: GossipNode<Message>,
  options: Options,
) => GossipAgent<Message>;

/** One node's clock, random numbers, timers and network. */
export interface GossipNode<Message = unknown> {
  readonly name: string;
  /** The other nodes that this one knows when it starts. */
  readonly peers: readonly string[];
  /** Milliseconds since the run began. A restart does not reset it. */
  readonly now: number;
  /** Returns a seeded random number in [0, 1). */
  random(): number;
  /** Returns up to `count` distinct random items. */
  pick<T>(list: Iterable<T>, count: number): T[];
  /** Sends up to 64 kB of JSON. The receiver gets a complete copy or nothing. */
  send(name: string, message: Message): void;
  /** Runs a function periodically, starting at a random point in the first period. */
  every(ms: number, run: () => void): void;
  after(ms: number, run: () => void): void;
  /** Logs a line, which appears in the playground and in `sim replay`. */
  log(text: unknown): void;
}

/** One running node. The built-in measures and checks use `members` and `values`. */
export interface GossipAgent<Message = unknown> {
  receive(message: Message, from: string): void;
  /** Returns each member's status, by name. Omit unknown and removed members. */
  members?(): Readonly<Record<string, GossipStatus>>;
  write?(key: string, value: string): void;
  values?(): Readonly<Record<string, unknown>>;
}

export type GossipStatus = 'alive' | 'suspect' | 'dead';
