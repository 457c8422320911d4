/** Parts of the demo's texts that all languages share. */
import type { ProbeFailure } from '../../membership/members/accusation.ts';
import type { ProbePath } from '../../membership/contract/events.ts';

/** Members by the result of their probe, most conclusive first. Undefined: no result yet. */
export type ResultGroups = readonly (readonly [
  result: ProbeFailure | undefined,
  names: readonly string[],
])[];

export function groupByResult(
  all: readonly { readonly by: string; readonly met: ProbeFailure | undefined }[],
): ResultGroups {
  const kinds = ['gone', 'refused', 'silence', undefined] as const;
  return kinds
    .map((kind) => [kind, all.filter(({ met }) => met === kind).map(({ by }) => by)] as const)
    .filter(([, names]) => names.length > 0);
}

/** Groups the results of the accuser's own TCP probe and of its indirect pings. */
export function probeResultGroups(accuser: string, { stream, helpers }: ProbePath): ResultGroups {
  const own = stream === 'untried' || stream === 'open' ? [] : [{ by: accuser, met: stream }];
  return groupByResult([...own, ...helpers.map(({ name, met }) => ({ by: name, met }))]);
}

/** Lists up to four names, otherwise the first and the last. */
export function side(names: readonly string[], separator = ', '): string {
  return names.length > SIDE_NAMES_MAX ? `${names[0]} … ${names.at(-1)}` : names.join(separator);
}

const SIDE_NAMES_MAX = 4;
