/** Places members around the agent: the longer the round trip, the farther away. */
import type { ListedMember } from '../../../src/agent/client/messages.ts';

export interface PictureLayout {
  /** Circles of equal round trips. */
  readonly rings: readonly { readonly radius: number; readonly rttMs: number }[];
  readonly places: readonly Place[];
}

export interface Place {
  readonly member: ListedMember;
  readonly x: number;
  readonly y: number;
}

/** @param others members without the agent itself, in their order around it */
export function layoutPicture(others: readonly ListedMember[]): PictureLayout {
  const decades = others.flatMap(({ rttMs }) => (rttMs ? [Math.log10(rttMs)] : []));
  const low = decades.length === 0 ? 0 : Math.floor(Math.min(...decades));
  const high = Math.max(low + 1, Math.ceil(Math.max(low, ...decades)));
  const radiusOf = (rttMs: number): number => {
    const share = (Math.log10(rttMs) - low) / (high - low);
    return INNER + share * (OUTER - INNER);
  };
  const rings = Array.from({ length: high - low + 1 }, (_, i) => {
    const rttMs = 10 ** (low + i);
    return { rttMs, radius: radiusOf(rttMs) };
  });
  const places = others.map((member, i) => {
    const { status, rttMs } = member;
    // The top is free for the labels of the rings.
    const angle = (2 * Math.PI * (i + 0.5)) / others.length - Math.PI / 2;
    const answers = status === 'alive' || status === 'suspect';
    const radius = answers && rttMs ? radiusOf(rttMs) : SILENT;
    return { member, x: radius * Math.cos(angle), y: radius * Math.sin(angle) };
  });
  return { rings, places };
}

/** Half of the width and height of the picture. */
export const HALF = 222;
const INNER = 40;
const OUTER = 165;
/** Members without a known round trip are outside the rings. */
const SILENT = 195;
