import type { Tags } from './member-info.ts';

/**
 * Tag of a script or command that visits a cluster, such as `hearsay members`. A guest is a member
 * for the protocols. Programs neither see it nor get events about it, so it owns no keys of a ring.
 */
export const GUEST_TAG = 'hearsay:guest';

/** An `observer` never votes. A `voter` is a listed process, and takes locks. */
export type GuestRole = 'observer' | 'voter';

/** Returns the tags of a node with the option `guest`. It votes, so that it can lock alone. */
export function withGuestTag(tags: Tags): Tags {
  return { ...tags, [GUEST_TAG]: 'voter' satisfies GuestRole };
}

export function isGuest({ tags }: { readonly tags: Tags }): boolean {
  return tags[GUEST_TAG] !== undefined;
}

export function isObserver({ tags }: { readonly tags: Tags }): boolean {
  return tags[GUEST_TAG] === 'observer';
}
