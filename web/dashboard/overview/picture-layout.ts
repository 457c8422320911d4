/** Places members on a ring. The centre stays empty, because a cluster has no central server. */
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { isLive } from '../../../src/membership/api/member.ts';

export interface PictureLayout {
  readonly places: readonly Place[];
  /** Pairs of members that can gossip: all of them in a small cluster, otherwise a sample. */
  readonly links: readonly (readonly [Place, Place])[];
  /** Distance between neighbours. */
  readonly spacing: number;
}

export interface Place {
  readonly member: ListedMember;
  readonly x: number;
  readonly y: number;
}

/** Goes clockwise from the top. */
export function layoutPicture(members: readonly ListedMember[], radius: number): PictureLayout {
  const step = (2 * Math.PI) / Math.max(1, members.length);
  const places = members.map((member, i) => {
    return { member, x: radius * Math.sin(i * step), y: -radius * Math.cos(i * step) };
  });
  const links = pairsOf(places).filter((pair) => pair.every(({ member }) => isLive(member)));
  return { places, links, spacing: radius * step };
}

function pairsOf(places: readonly Place[]): (readonly [Place, Place])[] {
  const { length } = places;
  if ((length * (length - 1)) / 2 <= LINKS_MAX) {
    return places.flatMap((a, i) => places.slice(i + 1).map((b) => [a, b] as const));
  }
  return Array.from({ length: LINKS_MAX }, (_, i) => {
    const from = Math.floor((i * length) / LINKS_MAX);
    // Multiples of an irrational number spread evenly, and are the same in every frame.
    const offset = 1 + Math.floor(((i * Math.SQRT2) % 1) * (length - 1));
    return [places[from]!, places[(from + offset) % length]!];
  });
}

/** More lines would merge into a solid area. */
const LINKS_MAX = 120;
