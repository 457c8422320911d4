/** Sets of processes as bit masks, because a search copies and compares millions of them. */

/** An index, in the order in which the processes started. */
export type Id = number;
export type Group = number;

export const NOBODY: Group = 0;

/** Enough for three processes and their replacements. */
const NAMES = ['A', 'B', 'C', 'D', 'E', 'F', 'G'];
const MEMBERS = Array.from({ length: 2 ** NAMES.length }, (_, group) =>
  [...NAMES.keys()].filter((id) => has(group, id)),
);
const TEXTS = MEMBERS.map((ids) => `{${ids.map(nameOf).join(', ')}}`);

export function only(id: Id): Group {
  return 1 << id;
}

export function has(group: Group, id: Id): boolean {
  return (group & only(id)) !== NOBODY;
}

export function membersOf(group: Group): readonly Id[] {
  return MEMBERS[group]!;
}

export function sizeOf(group: Group): number {
  return membersOf(group).length;
}

export function groupWhere<T>(processes: readonly T[], test: (process: T) => boolean): Group {
  return processes.reduce((group, each, id) => (test(each) ? group | only(id) : group), NOBODY);
}

export function* subsetsOf(group: Group): Generator<Group> {
  for (let subset = group; subset !== NOBODY; subset = (subset - 1) & group) yield subset;
  yield NOBODY;
}

export function nameOf(id: Id): string {
  return NAMES[id]!;
}

export function namesOf(group: Group): string {
  return TEXTS[group]!;
}
