/** Places members on a ring. The centre stays empty, because a cluster has no central server. */
import type { ListedMember } from '../../../src/agent/client/messages.ts';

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

/** Goes clockwise from the top. The ring of a large cluster has several lanes. */
export function layoutPicture(members: readonly ListedMember[], radius: number): PictureLayout {
  const lanes = Math.max(1, Math.floor(Math.sqrt(members.length / COLUMNS_PER_LANE)));
  const step = (2 * Math.PI) / Math.max(1, Math.ceil(members.length / lanes));
  // Lanes are as far apart as neighbours in the innermost one.
  const spacing = (radius * step) / (1 + (lanes - 1) * step);
  const places = members.map((member, i) => {
    const angle = Math.floor(i / lanes) * step;
    const distance = radius - (i % lanes) * spacing;
    return { member, x: distance * Math.sin(angle), y: -distance * Math.cos(angle) };
  });
  const links = pairsOf(places).filter((pair) =>
    pair.every(({ member }) => member.status === 'alive' || member.status === 'suspect'),
  );
  return { places, links, spacing };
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

/** Half of the width and height of the picture. */
export const HALF = 222;
/** Keeps the width of the ring below a third of its radius. */
const COLUMNS_PER_LANE = 13;
/** More lines would merge into a solid area. */
const LINKS_MAX = 120;
