/** The warning of a node that takes the map with it when it leaves. */
import { ADAPTER_PREFIX } from '../../membership/trust/rights.ts';
import { isGuest } from '../../membership/members/guest.ts';
import type { HearsayProtocol } from '../protocol/protocol.ts';

/**
 * Undefined if the map has no keys of the application, or if another member keeps them.
 *
 * @param unsynced members that were copying the map when this node last heard from them
 */
export function lastCopyWarning(
  name: string,
  protocol: HearsayProtocol,
  unsynced: readonly string[] = [],
): string | undefined {
  const isLast = [...protocol.allMembers(true)].every((one) => one.name === name || isGuest(one));
  if (!isLast && unsynced.length === 0) return undefined;
  const keys = [...protocol.data.mapEntries()].filter(({ key }) => !key.startsWith(ADAPTER_PREFIX));
  if (keys.length === 0) return undefined;
  const map = `the map (${keys.length} ${keys.length === 1 ? 'key' : 'keys'})`;
  return isLast
    ? `this node left, and no other member is known to have ${map}: to keep it, set \`dataDir\`, ` +
        'or stop the last old process only after a new one is ready'
    : `this node left before ${unsynced[0]} confirmed its copy of ${map}, so keys may be lost: ` +
        'raise `leaveTimeoutMs`, or stop old processes only after a new one is ready';
}
