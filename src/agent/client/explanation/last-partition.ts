/** Finds a partition in the views of a member, because gossip ends other disagreements quickly. */
import type { RecordedStatus, RecordedView } from '../../../cluster/events/history-entry.ts';

export interface Partition {
  /** Milliseconds since 1970. */
  readonly from: number;
  readonly to: number;
  /** Names of the members that listed the member as dead, and of those that listed it as alive. */
  readonly deadFor: readonly string[];
  readonly aliveFor: readonly string[];
}

/** Returns undefined unless the member stayed alive for some members during its last death. */
export function lastPartition(views: readonly RecordedView[]): Partition | undefined {
  const deaths = views
    .flatMap((view) => periodsOf(view, 'dead'))
    .filter(({ from, to }) => to - from >= DEATH_MS_MIN);
  const lastStart = Math.max(...deaths.map(({ from }) => from));
  const last = deaths.filter(({ to }) => to > lastStart);
  const from = Math.min(...last.map((death) => death.from));
  const to = Math.max(...last.map((death) => death.to));
  if (!Number.isFinite(to)) return undefined;
  // Leaves out the second half, because the death reaches the other side during the healing.
  const aliveFor = views
    .flatMap((view) => periodsOf(view, 'alive'))
    .filter((alive) => alive.from <= from && alive.to >= (from + to) / 2)
    .map(({ name }) => name);
  const deadFor = last.map(({ name }) => name);
  const others = aliveFor.filter((name) => !deadFor.includes(name));
  return others.length === 0 ? undefined : { from, to, deadFor, aliveFor: others };
}

function periodsOf({ from: name, changes }: RecordedView, wanted: RecordedStatus['status']) {
  return changes.flatMap(({ at, status }, i) =>
    status === wanted ? [{ name, from: at, to: changes[i + 1]?.at ?? Infinity }] : [],
  );
}

/** Members can miss a shorter death, because its refutation overtakes it. */
const DEATH_MS_MIN = 2000;
