import type { HeldEntry, ResourceUsage, MemberView, Peer } from '../../core/index.ts';

/** State of a run at one moment. Times are milliseconds since the start. */
export interface Observed {
  /** Current simulated time. */
  readonly elapsedMs: number;
  /**
   * Time since which no node has started, ended or had a fault; undefined while there is a fault.
   */
  readonly quietSinceMs: number | undefined;
  /** All nodes, including those that are down. */
  readonly nodes: readonly ObservedNode[];
  /**
   * The node of which a route names an instance, past or present. For a route without a nodeId: the
   * node that runs there now.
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
  /** Reason why the last instance stopped itself, if it did. */
  readonly stopReason: string | undefined;
  /** Time since which the node runs without faults; undefined while it does not. */
  readonly healthySinceMs: number | undefined;
  /** Time since which the node has no process; undefined while it has one. */
  readonly downSinceMs: number | undefined;
  /**
   * Returns its member list. The same array for nodes of one cluster with equal lists, if the
   * design counts its changes.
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

/** A failure that a {@link Checker} has reported. */
export interface Violation {
  /** Name of the checker. */
  readonly checker: string;
  /** Milliseconds since the start. */
  readonly atMs: number;
  /** Name of the node at which it was seen. */
  readonly node: string;
  /** What is wrong. */
  readonly text: string;
}

/** Reports a violation at a node. */
export type Report = (node: string, text: string) => void;

/** Checks a property of a simulated cluster. Pass it to `world.watch`. */
export interface Checker {
  /** Name of the property, for the reports of violations. */
  readonly name: string;
  /** Inspects the run at intervals, and calls `report` for each violation. */
  observe(run: Observed, report: Report): void;
}

/** Nodes that have run without faults for at least `ms`. Checkers demand nothing of others. */
export function healthyFor(run: Observed, ms: number): ObservedNode[] {
  return run.nodes.filter(
    ({ healthySinceMs }) => healthySinceMs !== undefined && run.elapsedMs - healthySinceMs >= ms,
  );
}

/** Nodes of `healthyFor` that are members of a cluster. A joining node shares no state yet. */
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
