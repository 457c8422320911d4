/**
 * Translates between announcements and the signals of release 0.4, which has none. When 0.4 is no
 * longer supported, delete this file and each statement that uses it.
 */
import type { Peer } from '../core/index.ts';
import type { MembershipEnv } from './env.ts';
import type { JoinReply, Message } from './messages.ts';
import type { Announcement, Phase } from './wire/announcement.ts';

/** 0.4 says that it is leaving with this message of the topics. */
const LEAVING_NOTICE = { type: 'topic-doubt', scope: 'leaving' } as const;

/** What a `join` without an announcement implies. */
export const JOINING: Announcement = { level: 0, phase: 'syncing', hasData: false };

/** What an `admit` without an announcement implies: only a member tells the time. */
export function impliedPhase({ wallMs }: JoinReply): Phase {
  return wallMs > 0 ? 'ready' : 'syncing';
}

export function sendLeavingNotice(env: MembershipEnv, to: Peer): void {
  (env as MembershipEnv<typeof LEAVING_NOTICE>).send(to, LEAVING_NOTICE);
}

/**
 * Undefined for any other message. The sender counts as having the data, unless this node saw it
 * join.
 */
export function readLeavingNotice(
  message: Message,
  from: Peer,
  phases: { of(peer: Peer): Announcement | undefined },
): Announcement | undefined {
  const isNotice =
    message.type === LEAVING_NOTICE.type &&
    'scope' in message &&
    message.scope === LEAVING_NOTICE.scope;
  return isNotice
    ? { level: 0, phase: 'leaving', hasData: phases.of(from)?.hasData ?? true }
    : undefined;
}

/** 0.4 doesn't decline the lease in a cache sync. Its guests and empty requests take none. */
export function impliesNoLease(
  request: { readonly caches: readonly unknown[] },
  sender: { readonly isGuest: boolean },
): boolean {
  return request.caches.length === 0 || sender.isGuest;
}
