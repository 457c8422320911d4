import type { HeldEntry, ResourceUsage, MemberView, Peer } from '../../core/index.ts';

/** A snapshot of a run. Times are in milliseconds since the start. */
export interface Observed {
  /** Current simulated time. */
  readonly elapsedMs: number;
  /** When a node last started, stopped or had a fault; undefined while a fault is active. */
  readonly quietSinceMs: number | undefined;
  /** All nodes, including those that are down. */
  readonly nodes: readonly ObservedNode[];
  /**
   * Returns the node whose past or present instance this route points to. For a route without a
   * nodeId, returns the node currently running at that address.
   */
  ownerOf(peer: Peer): ObservedNode | undefined;
}

/** State of one node and its view of the cluster. */
export interface ObservedNode {
  /** Name of the node in the simulation. */
  readonly name: string;
  /** Name of the member. It differs from `name` only if several nodes claim one name. */
  readonly member: string;
  /** Name of its cluster. */
  readonly cluster: string;
  /** Route to the current or last instance. */
  readonly self: Peer;
  /** True if the process exists, even if it is paused. */
  readonly isUp: boolean;
  /** Why the last instance stopped itself, if it did. */
  readonly stopReason: string | undefined;
  /** Since when the node has been running without faults; undefined if it currently isn't. */
  readonly healthySinceMs: number | undefined;
  /** Since when the node has had no process; undefined while it has one. */
  readonly downSinceMs: number | undefined;
  /**
   * Returns its member list. If the design counts its changes, nodes in the same cluster with equal
   * lists return the same array.
   */
  members(): readonly MemberView[];
  /** Resource usage as reported by the design. */
  holdings(): Iterable<ResourceUsage>;
  /** Number of times that the current instance dropped a dead member or its whole member list. */
  readonly forgettings: number;
  /** The node's copy of the shared state. */
  heldData(): Iterable<HeldEntry>;
  /** Number of pending timers of the current instance. */
  timers(): number;
  /** Returns the checksum of its member list. */
  checksum(): number;
}

/** A failure reported by a {@link Checker}. */
export interface Violation {
  /** Name of the checker. */
  readonly checker: string;
  /** Milliseconds since the start. */
  readonly atMs: number;
  /** Name of the node where it was observed. */
  readonly node: string;
  /** What is wrong. */
  readonly text: string;
}

/** Reports a violation at a node. */
export type Report = (node: string, text: string) => void;

/** Checks a property of a simulated cluster. Pass it to `world.watch`. */
export interface Checker {
  /** Name of the property, used in violation reports. */
  readonly name: string;
  /** Inspects the run at intervals, and calls `report` for each violation. */
  observe(run: Observed, report: Report): void;
}

/**
 * Returns the nodes that have run without faults for at least `ms`. Checkers require nothing of the
 * others.
 */
export function healthyFor(run: Observed, ms: number): ObservedNode[] {
  return run.nodes.filter(
    ({ healthySinceMs }) => healthySinceMs !== undefined && run.elapsedMs - healthySinceMs >= ms,
  );
}

/**
 * Returns the `healthyFor` nodes that have joined a cluster. A joining node shares no state yet.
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
