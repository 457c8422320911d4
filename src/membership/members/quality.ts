/**
 * Quality of a member. It travels as a reserved tag, so it merges, spreads and is signed like all
 * data of the member, and earlier releases pass it on.
 */
import type { Tags } from './member-info.ts';

/** `unsound`: the member runs, but others often fail to reach it. */
export type Quality = 'sound' | 'unsound';

export const UNSOUND_TAG = '~unsound';

export function qualityOf({ tags }: { readonly tags: Tags }): Quality {
  return tags[UNSOUND_TAG] === undefined ? 'sound' : 'unsound';
}

/** Tags as the application has set them. */
export function withoutQuality(tags: Tags): Tags {
  if (tags[UNSOUND_TAG] === undefined) return tags;
  const { [UNSOUND_TAG]: _mark, ...others } = tags;
  return others;
}
