/** What a user's file exports, and what it gets. */

/** The default export of a file for `--design`. It is called for each start of a node. */
// oxlint-disable-next-line typescript/no-explicit-any -- A first program should need no casts.
export type GossipProgram<Message = any, Options = any> = (
  node: GossipNode<Message>,
  options: Options,
) => GossipAgent<Message>;

/** The clock, the random numbers, the timers and the network of one node. */
export interface GossipNode<Message = unknown> {
  readonly name: string;
  /** The other nodes that this one knows at its start. */
  readonly peers: readonly string[];
  /** Milliseconds since the run began. A restart does not reset it. */
  readonly now: number;
  /** Returns a seeded random number from 0 to below 1. */
  random(): number;
  /** Returns at most `count` different items, drawn at random. */
  pick<T>(list: Iterable<T>, count: number): T[];
  /** Sends JSON of up to 64 kB. A copy arrives whole or not at all. */
  send(name: string, message: Message): void;
  /** Repeats a function. It begins at a random moment of the first period. */
  every(ms: number, run: () => void): void;
  after(ms: number, run: () => void): void;
  /** Adds a line to the playground and to `sim replay`. */
  log(text: unknown): void;
}

/** One running node. The lab measures only what `members` and `values` return. */
export interface GossipAgent<Message = unknown> {
  receive(message: Message, from: string): void;
  /** A name that is absent is unknown or removed. */
  members?(): Readonly<Record<string, GossipStatus>>;
  write?(key: string, value: string): void;
  values?(): Readonly<Record<string, unknown>>;
}

export type GossipStatus = 'alive' | 'suspect' | 'dead';
