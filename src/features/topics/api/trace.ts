/** Shows the path of an event to each member as a tree, from the reports of all members. */
import type { NodeId } from '../../../core/index.ts';
import { decodeTraceReport, encodeTraceQuestion, TRACE_QUERY } from '../trace/trace-report.ts';
import type { TraceReport } from '../trace/trace-report.ts';
import type { Traced } from '../trace/traced-events.ts';
import type { Member } from '../../../membership/api/member.ts';

/** A member on an event's path, and the members it forwarded the event to. */
export interface TraceNode {
  /** Name of the member. */
  readonly member: string;
  /** How the event arrived. Undefined for the publisher. */
  readonly path: TraceReport['path'] | undefined;
  /** How long the previous member held the event before forwarding it, in ms. */
  readonly heldMs: number;
  /** Time since the event was published, in ms. Includes any clock skew. */
  readonly atMs: number;
  /** The members that got the event from this one. */
  readonly children: readonly TraceNode[];
}

/** The paths an event took to reach each member, returned by `cluster.trace`. */
export interface Trace extends Traced {
  /**
   * Roots of the delivery tree: the publisher or, if it didn't answer, the members that got the
   * event directly from it.
   */
  readonly roots: readonly TraceNode[];
  /** Members that didn't answer, or no longer remember the event. */
  readonly silent: readonly string[];
}

/** Asks all members how a traced event came to them. */
export async function collectTrace(
  traced: Traced,
  members: readonly Member[],
  query: (name: string, payload: Uint8Array) => AsyncIterable<{ from: string; value?: unknown }>,
): Promise<Trace> {
  const reports = new Map<string, TraceReport>();
  const answers = query(TRACE_QUERY, encodeTraceQuestion(traced));
  for await (const { from, value } of answers) {
    const report = value instanceof Uint8Array ? decodeTraceReport(value) : undefined;
    if (report !== undefined) reports.set(from, report);
  }
  const names = new Map(members.map(({ name, nodeId }) => [nodeId, name]));
  const live = members.filter(({ status }) => status === 'alive').map(({ name }) => name);
  return buildTrace(traced, reports, (nodeId) => names.get(nodeId), live);
}

/** @param reports report of each member, by name */
export function buildTrace(
  traced: Traced,
  reports: ReadonlyMap<string, TraceReport>,
  nameOf: (nodeId: NodeId) => string | undefined,
  members: readonly string[] = [],
): Trace {
  // After a restart, the member named `origin` is just another receiver.
  const publisher = nameOf(traced.nodeId);
  const origin = publisher === undefined ? undefined : reports.get(publisher);
  const times = [...reports.values()].map(({ wallMs }) => wallMs);
  const publishedMs = origin?.wallMs ?? Math.min(...times);
  const byParent = new Map<string, string[]>();
  const roots: string[] = [];
  for (const [member, { parent }] of reports) {
    const from = nameOf(parent);
    const isRoot = member === publisher || from === undefined || !reports.has(from);
    if (isRoot || from === member) roots.push(member);
    else byParent.set(from, [...(byParent.get(from) ?? []), member]);
  }
  const seen = new Set<string>();
  const nodeOf = (member: string): TraceNode => {
    seen.add(member); // False reports could form a cycle.
    const { heldMs, path, wallMs } = reports.get(member)!;
    const children = (byParent.get(member) ?? []).filter((child) => !seen.has(child));
    const isOrigin = member === publisher;
    return {
      member,
      path: isOrigin ? undefined : path,
      heldMs: isOrigin ? 0 : heldMs,
      atMs: wallMs - publishedMs,
      children: children.map(nodeOf).toSorted((a, b) => a.atMs - b.atMs),
    };
  };
  const trees = roots.map(nodeOf).toSorted((a, b) => a.atMs - b.atMs);
  return { ...traced, roots: trees, silent: members.filter((name) => !reports.has(name)) };
}
