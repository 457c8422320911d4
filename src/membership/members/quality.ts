/**
 * Quality of a member. It travels as a reserved tag, so it merges, spreads and is signed like all
 * data of the member.
 */
import type { Tags } from './member-info.ts';

/** `unsound` means degraded: the member is running, but often unreachable or unable to work. */
export type Quality = 'sound' | 'unsound';

export const UNSOUND_TAG = '~unsound';

/** Values of the tag for a member that knows why it cannot work. Otherwise the value is empty. */
export const TROUBLE_MARKS = { tls: 't', identity: 'i', descriptors: 'd' } as const;

export type DisablingTrouble = keyof typeof TROUBLE_MARKS;

export function isDisabling(cause: string): cause is DisablingTrouble {
  return Object.hasOwn(TROUBLE_MARKS, cause);
}

/** Quality for failure detection, which a trouble does not change: such a member still probes. */
export function qualityOf({ tags }: { readonly tags: Tags }): Quality {
  return tags[UNSOUND_TAG] === '' ? 'unsound' : 'sound';
}

export function troubleOf({ tags }: { readonly tags: Tags }): DisablingTrouble | undefined {
  const causes = Object.keys(TROUBLE_MARKS) as DisablingTrouble[];
  return causes.find((cause) => TROUBLE_MARKS[cause] === tags[UNSOUND_TAG]);
}

/** Tags as the application has set them. */
export function withoutQuality(tags: Tags): Tags {
  if (tags[UNSOUND_TAG] === undefined) return tags;
  const { [UNSOUND_TAG]: _mark, ...others } = tags;
  return others;
}
