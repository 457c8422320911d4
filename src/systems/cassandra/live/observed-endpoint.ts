import type { ObservedMember } from '../../observe/observed-member.ts';
import type { NodeGossip } from './gossip-states.ts';
import type { Heartbeats } from './heartbeats.ts';

/** Returns undefined if it is too early to judge the node. */
export function observedMember(
  { address, facts }: NodeGossip,
  heartbeats: Heartbeats,
): ObservedMember | undefined {
  const { hostId, status: oldStatus, statusWithPort = oldStatus, ...tags } = facts;
  // After the word follows a token, or the time at which the cluster forgets the node.
  const state = statusWithPort?.split(',')[0] ?? 'UNKNOWN';
  const status = FINAL_STATUS.get(state) ?? heartbeats.statusOf(address);
  return status && { name: hostId ?? address, address, status, tags: { ...tags, state } };
}

/** Status of nodes that have announced their end. All others are judged by their heartbeats. */
const FINAL_STATUS: ReadonlyMap<string, 'left' | 'evicted'> = new Map([
  ['shutdown', 'left'],
  ['LEFT', 'left'],
  ['removed', 'evicted'],
]);
