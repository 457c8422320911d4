/**
 * Leaves a member's tags out of the packets that report its suspicion or death.
 *
 * The receiver has them already, because it lists the same version of the member. In an outage they
 * would be most of the traffic. A single reserved tag takes their place, so that a receiver with
 * another version can tell that they are missing.
 */
import type { Status } from '../../core/index.ts';
import { changedUpdate, equalTags, makeMemberInfo } from '../members/member-info.ts';
import type { MemberInfo, MemberUpdate, Tags } from '../members/member-info.ts';
import { encodedTagsBytes, hasNoTags } from '../wire/tags.ts';

export class ShortVerdicts {
  /** Time of the last new version. Slots share entries, so that the size is fixed. */
  #changedAtMs: Float64Array | undefined;

  noteNewVersion(now: number, slot: number, { tags }: MemberInfo): void {
    if (hasNoTags(tags)) return; // A large simulation without tags then needs no arrays.
    (this.#changedAtMs ??= new Float64Array(ENTRIES).fill(-Infinity))[slot % ENTRIES] = now;
  }

  /** Returns the update itself if it isn't a verdict, or has to keep its tags. */
  shorten(now: number, slot: number, update: MemberUpdate): MemberUpdate {
    const { info, status } = update;
    if (!mayBeShort(info, status)) return update;
    if (now - (this.#changedAtMs?.[slot % ENTRIES] ?? -Infinity) < SPREAD_MS) return update;
    const short = withoutTags(info);
    return short.bytes < info.bytes ? changedUpdate(update, { info: short }) : update;
  }
}

export function isShortVerdict({ info, status }: MemberUpdate): boolean {
  return mayBeShort(info, status) && equalTags(OMITTED, info.tags);
}

/** A signature covers the tags, so a signed update is always complete. */
function mayBeShort({ proof }: MemberInfo, status: Status): boolean {
  return (status === 'suspect' || status === 'dead') && proof === undefined;
}

function withoutTags(info: MemberInfo): MemberInfo {
  let short = shortInfos.get(info);
  if (short === undefined) {
    const bytes = info.bytes - encodedTagsBytes(info.tags) + encodedTagsBytes(OMITTED);
    shortInfos.set(info, (short = makeMemberInfo({ ...info, tags: OMITTED, bytes })));
  }
  return short;
}

const OMITTED: Tags = { '\0': '' };
/** Shared by all nodes of a simulation. */
const shortInfos = new WeakMap<MemberInfo, MemberInfo>();
/** A new version has reached everyone by then, even in a burst among members short of CPU. */
const SPREAD_MS = 30_000;
/** With one change a second in the cluster, about one verdict in nine keeps its tags needlessly. */
const ENTRIES = 256;
