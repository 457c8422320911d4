/** Selects the members that own the keys of a ring. */
import { coverageMark } from '../../core/index.ts';
import { preferSound, type Member } from '../../membership/api/member.ts';
import { hasTags, type Tags } from '../../membership/members/member-info.ts';
import { Rendezvous } from '../../membership/members/rendezvous.ts';

/** Spreads keys over the live members that have the tags `where`: the sound ones, if any. */
export function ringOwners(name: string, where: Tags, live: readonly Member[]): Rendezvous<Member> {
  const tagged = live.filter((member) => hasTags(member.tags, where));
  const owners = preferSound(tagged);
  if (owners.length < tagged.length) coverageMark('ring-without-unsound');
  return new Rendezvous(name, owners);
}
