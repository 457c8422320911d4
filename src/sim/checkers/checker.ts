import type { HeldEntry, ResourceUsage, MemberView, Peer } from '../../core/index.ts';

/** A snapshot of a simulation. Times are in ms since it began. */
export interface Observed {
  /** Current simulated time. */
  readonly elapsedMs: number;
  /** Time of the most recent node start, stop or fault; undefined while a fault is active. */
  readonly quietSinceMs: number | undefined;
  /** All nodes, including those that are down. */
  readonly nodes: readonly ObservedNode[];
  /**
   * Returns the node that a peer handle refers to, even if it has since restarted. For a handle
   * without a nodeId, returns the node currently running at that address.
   */
  ownerOf(peer: Peer): ObservedNode | undefined;
}

/** State of one node and its view of the cluster. */
export interface ObservedNode {
  /** Name of the node in the simulation. */
  readonly name: string;
  /** Its member name, which differs from `name` only if several nodes claim one name. */
  readonly member: string;
  /** Name of its cluster. */
  readonly cluster: string;
  /** Peer handle of the node's current or most recent instance. */
  readonly self: Peer;
  /** True if the process exists, even if it is paused. */
  readonly isUp: boolean;
  /** Why the last instance stopped itself, if it did. */
  readonly stopReason: string | undefined;
  /** When the node's current fault-free period began; undefined if it's down or faulty. */
  readonly healthySinceMs: number | undefined;
  /** When the node went down; undefined while it's up. */
  readonly downSinceMs: number | undefined;
  /**
   * Returns the node's member list. If the protocol tracks changes to the list, nodes in the same
   * cluster with equal lists share one array.
   */
  members(): readonly MemberView[];
  /** Resource usage as reported by the protocol. */
  holdings(): Iterable<ResourceUsage>;
  /** Number of times that the current instance dropped a dead member or its whole member list. */
  readonly forgettings: number;
  /** The node's copy of the shared state. */
  heldData(): Iterable<HeldEntry>;
  /** Returns the current instance's number of pending timers. */
  timers(): number;
  /** Returns the checksum of its member list. */
  checksum(): number;
}

/** A failure reported by a {@link Checker}. */
export interface Violation {
  /** Name of the checker. */
  readonly checker: string;
  /** Simulated time elapsed, in ms. */
  readonly atMs: number;
  /** Name of the node where it was observed. */
  readonly node: string;
  /** What is wrong. */
  readonly text: string;
}

/** Reports a violation found on a node. */
export type Report = (node: string, text: string) => void;

/** Checks a property of a simulated cluster. Pass it to `world.watch`. */
export interface Checker {
  /** Name of the property, used in violation reports. */
  readonly name: string;
  /** Called periodically to inspect the run. Calls `report` for each violation. */
  observe(run: Observed, report: Report): void;
}

/**
 * Returns the nodes that have run without faults for at least `ms`. Checkers exempt all other
 * nodes.
 */
export function healthyFor(run: Observed, ms: number): ObservedNode[] {
  return run.nodes.filter(
    ({ healthySinceMs }) => healthySinceMs !== undefined && run.elapsedMs - healthySinceMs >= ms,
  );
}

/**
 * Like `healthyFor`, but returns only nodes that have joined a cluster. Nodes that are still
 * joining don't share state yet.
 */
export function membersFor(run: Observed, ms: number): ObservedNode[] {
  return healthyFor(run, ms).filter((node) => node.isUp && isMember(node));
}

/** True if a node lists itself, so it has joined a cluster. */
export function isMember(node: ObservedNode): boolean {
  return node.members().some(({ peer }) => peer === node.self);
}

/**
 * Makes a function of a node that depends only on its member list and its cluster. It runs once for
 * all nodes that share a list.
 */
export function onceForEachList<T>(
  run: (members: readonly MemberView[], cluster: string) => T,
): (node: ObservedNode) => T {
  const results = new WeakMap<readonly MemberView[], { readonly result: T }>();
  return (node) => {
    const members = node.members();
    const known = results.get(members) ?? { result: run(members, node.cluster) };
    results.set(members, known);
    return known.result;
  };
}
