import type { NodeId } from '../../../core/index.ts';

/** Returns the member after `own` in the order of nodeIds; after the last one follows the first. */
export function nextInRing<M extends { readonly nodeId: NodeId }>(
  own: NodeId,
  members: Iterable<M>,
): M | undefined {
  let first: M | undefined;
  let next: M | undefined;
  for (const member of members) {
    const { nodeId } = member;
    if (nodeId === own) continue;
    if (first === undefined || nodeId < first.nodeId) first = member;
    if (nodeId > own && (next === undefined || nodeId < next.nodeId)) next = member;
  }
  return next ?? first;
}
