/**
 * The path of a traced event to one node. A query collects the reports of all nodes.
 *
 * Payloads and answers begin with the byte 0, as in queries of applications that send bytes.
 */
import { ByteReader, ByteWriter, readNodeId, writeNodeId } from '../../../core/index.ts';
import type { NodeId } from '../../../core/index.ts';
import { EVENT_PATHS, type EventPath } from '../events/published-event.ts';

export interface TraceReport {
  /** The sender's nodeId, or this node's if it published the event. */
  readonly parent: NodeId;
  readonly path: EventPath;
  /** Time between receipt and forwarding at the parent, in ms. */
  readonly heldMs: number;
  /** Number of nodes on the path before this one. */
  readonly hops: number;
  /** Time of receipt on the local clock, in ms since 1970. */
  readonly wallMs: number;
}

export interface TraceQuestion {
  readonly nodeId: NodeId;
  readonly seq: number;
}

/** Returns the payload without its first byte. */
export function encodeTraceQuestion({ nodeId, seq }: TraceQuestion): Uint8Array {
  const to = new ByteWriter();
  writeNodeId(to, nodeId);
  to.varint(seq);
  return to.copy();
}

/** Returns undefined for malformed input. */
export function decodeTraceQuestion(bytes: Uint8Array): TraceQuestion | undefined {
  const from = new ByteReader(bytes.subarray(1));
  const question = { nodeId: readNodeId(from), seq: from.varint() };
  return from.ok ? question : undefined;
}

export function encodeTraceReport(report: TraceReport): Uint8Array {
  const { heldMs, hops, parent, path, wallMs } = report;
  const to = new ByteWriter();
  to.u8(BYTES_FOLLOW);
  writeNodeId(to, parent);
  to.u8(EVENT_PATHS.indexOf(path));
  to.u32(heldMs);
  to.u8(hops);
  to.u48(Math.max(0, Math.min(WALL_MS_MAX, Math.floor(wallMs))));
  return to.copy();
}

/** Decodes an answer without its first byte. Returns undefined for malformed input. */
export function decodeTraceReport(bytes: Uint8Array): TraceReport | undefined {
  const from = new ByteReader(bytes);
  const parent = readNodeId(from);
  const path = EVENT_PATHS[from.u8()];
  const report = { parent, heldMs: from.u32(), hops: from.u8(), wallMs: from.u48() };
  return from.ok && path !== undefined ? { ...report, path } : undefined;
}

/** Name of the trace query. Every node has a built-in handler for it. */
export const TRACE_QUERY = 'hearsay:trace';

const BYTES_FOLLOW = 0;
const WALL_MS_MAX = 2 ** 48 - 1;
