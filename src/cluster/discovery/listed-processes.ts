/** The entries that processes write through the option `seeds`, and what they show of them. */
import type { Address } from '../../core/index.ts';
import type { ListEntry } from '../../features/locks/lists/renewals.ts';
import type { ListedProcess } from '../../membership/discovery/report.ts';
import type { Member } from '../../membership/contract/events.ts';
import { isGuest } from '../../membership/members/guest.ts';

/** @param count number of addresses that the instance has had */
export function entryId(self: Pick<Member, 'nodeId' | 'tags'>, count: number): string {
  return `${self.nodeId}-${count}${isGuest(self) ? GUEST_MARK : ''}`;
}

export function isGuestEntry({ id }: { readonly id: string }): boolean {
  return id.includes(GUEST_MARK);
}

/**
 * @param entries oldest first
 * @param own address of this node
 */
export function listedProcesses(
  entries: readonly ListEntry[],
  own: Address,
  { isFirst, expiryMs }: { readonly isFirst: boolean; readonly expiryMs?: number | undefined },
): ListedProcess[] {
  // Two processes that start together, and cannot reach each other, must not both wait.
  const ownIndex = entries.findLastIndex(({ address }) => address === own);
  return entries.flatMap((entry, index) => {
    // A process gets a new entry with each address, but keeps its nodeId.
    const nodeId = /^[0-9a-f]{16}(?=-)/.exec(entry.id)?.[0];
    const isEarlier = isFirst && (ownIndex < 0 || index < ownIndex);
    const { address, id, version } = entry;
    const listed = { address, id: nodeId ?? id, nodeId, version, isEarlier, expiryMs };
    return isGuestEntry(entry) ? [] : [listed];
  });
}

const GUEST_MARK = '+guest';
