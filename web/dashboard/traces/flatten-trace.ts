import type { Trace, TraceNode } from '../../../src/features/topics/api/trace.ts';

export interface TraceRow {
  readonly node: TraceNode;
  /** Number of members between the publisher and this one. */
  readonly depth: number;
}

/** Returns the members of the tree, each before those that got the event from it. */
export function flattenTrace({ roots }: Trace): TraceRow[] {
  const rows: TraceRow[] = [];
  const waiting = roots.map((node) => ({ node, depth: 0 })).toReversed();
  for (let row = waiting.pop(); row !== undefined; row = waiting.pop()) {
    rows.push(row);
    const { children } = row.node;
    waiting.push(...children.map((node) => ({ node, depth: row.depth + 1 })).toReversed());
  }
  return rows;
}

export interface Reach {
  /** Number of members that got the event while it spread, without the publisher. */
  readonly members: number;
  /** Number of members that joined later. Their times say nothing about the speed. */
  readonly late: number;
  /** Time until the last of `members` had the event, in ms. */
  readonly lastMs: number;
}

export function reachOf(rows: readonly TraceRow[]): Reach {
  const received = rows.filter(({ node }) => node.path !== undefined);
  const spread = received.filter(({ node }) => node.path !== 'replay');
  return {
    members: spread.length,
    late: received.length - spread.length,
    lastMs: Math.max(0, ...spread.map(({ node }) => node.atMs)),
  };
}
