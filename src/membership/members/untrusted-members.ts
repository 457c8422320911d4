import { NO_ACCUSERS } from './member-info.ts';
import type { MembershipEnv } from '../env.ts';
import { memberStatement } from '../identity/member-statements.ts';
import type { Signer } from '../identity/signer.ts';
import type { MembershipView } from './membership-view.ts';

/**
 * Evicts members after a change of trust, in this view only. They get no tombstone, because their
 * updates are refused anyway, and they may return when they are trusted again. Returns the names of
 * those that were live.
 */
export function removeUntrustedMembers(
  env: MembershipEnv,
  view: MembershipView,
  signer: Signer,
): string[] {
  const { config, roster, selfSlot, tombstones } = view;
  const ageMs = config.tombstoneMs + 1;
  const names: string[] = [];
  for (const slot of roster.slots()) {
    const info = roster.info(slot)!;
    const status = roster.status(slot);
    if (slot === selfSlot || signer.stillAccepts(memberStatement(info, status))) continue;
    const update = { info, status: 'evicted', accusers: NO_ACCUSERS, ageMs } as const;
    if (roster.isLive(slot)) {
      names.push(info.name);
      view.applyUpdate(env, update, { from: env.self, broadcast: false });
    } else tombstones.backdate(slot, env.now - ageMs);
  }
  view.expireTombstones(env);
  return names;
}
