/**
 * A holder never misses a write that was confirmed to an earlier holder, unless it is exempt.
 *
 * A read needs no steps of its own. A live process never loses the write, so the worst case is a
 * holder that gets the lock, catches up and reads at once, and every state is checked for that.
 */
import { EXEMPTIONS, type Exemption, type Setup } from './copies-rules.ts';
import { liveOf, usesDiskOf, type Leader, type State } from './copies-state.ts';
import { groupWhere, has, membersOf, nameOf, NOBODY, only, type Group } from './groups.ts';

export function violationOf(state: State, setup: Setup): string | undefined {
  for (const leader of grantersOf(state, setup)) {
    const [stale] = membersOf(staleSourcesOf(state, leader, setup));
    if (stale === undefined || isExempt(state, leader)) continue;
    return `a holder in term ${leader.term} reads the map of ${nameOf(stale)}, without the write`;
  }
  return undefined;
}

export function* milestonesOf(state: State, setup: Setup): Generator<string> {
  const { losses, write } = state;
  if (state.leaders.filter(({ acks }) => acks !== NOBODY).length > 1)
    yield 'a write at two leaders';
  if (write.stage !== 'confirmed') return;
  for (const leader of grantersOf(state, setup)) {
    if (leader.term === write.term) continue;
    if (staleSourcesOf(state, leader, setup) !== NOBODY)
      yield* losses.map(({ exemption }) => exemption);
    else if ((leader.recorded & liveOf(state)) === NOBODY) yield 'a read after all copies ended';
    else yield 'a read in a later term';
  }
}

/** True if no later state can break the invariant, so that the search may stop here. */
export function isDecided(state: State): boolean {
  const { leaders, losses, write } = state;
  // Nothing is promised to a writer that has ended before the confirmation.
  if (write.stage === 'open') return !has(liveOf(state), write.writer);
  const isLost = write.stage === 'confirmed' && losses.length > 0;
  return isLost && leaders.every((leader) => isExempt(state, leader));
}

/** Says why a leader that ends its recovery without a copy may lack the write. */
export function exemptionOf(state: State, leader: Leader, setup: Setup): Exemption | undefined {
  if (state.processes[leader.id]!.hasWrite) return undefined;
  const exemption = causeOf(state, leader, setup);
  return (setup.exemptions ?? EXEMPTIONS).find((each) => each === exemption);
}

function causeOf(state: State, leader: Leader, { isDurable }: Setup): Exemption | undefined {
  const { processes } = state;
  const copies = membersOf(leader.recorded).map((id) => processes[id]!);
  // Nothing is exempt unless each copy had the write, and has ended.
  if ((leader.recorded & liveOf(state)) !== NOBODY) return undefined;
  if (!copies.every(({ hasWrite }) => hasWrite)) return undefined;
  const hasDisks = copies.some(({ hasDisk }) => hasDisk);
  const reached = leader.pulled | only(leader.id);
  // A write that isn't durable may be missing from the disk of a copy that crashed.
  const staleDisks = copies
    .filter(({ hasDisk, status }) => !isDurable && hasDisk && status === 'crashed')
    .map(({ machine }) => machine);
  const usedStaleDisk = usesDiskOf(state, reached, staleDisks);
  const handOvers = copies.filter(({ status }) => status === 'handed over').length;
  if (handOvers === 0) {
    if (!hasDisks) return 'all copies lost';
    if (!usedStaleDisk) return undefined;
    const haveAllCrashed = copies.every(({ status }) => status === 'crashed');
    return haveAllCrashed ? 'not durable' : 'disk of a crashed copy';
  }
  // A hand-over is to blame only if no disk should have made up for it.
  if (hasDisks && handOvers < copies.length && !usedStaleDisk) return undefined;
  const heirs = groupWhere(processes, ({ isHeir }) => isHeir);
  if (heirs === NOBODY) return 'heir lost';
  return (heirs & reached) === NOBODY ? 'heir not reached' : undefined;
}

function isExempt({ losses }: State, leader: Leader): boolean {
  return losses.some(({ term }) => term <= leader.term);
}

/** Returns the leaders under which the next holder could read now. */
function grantersOf({ leaders, write }: State, { without }: Setup): Leader[] {
  if (write.stage !== 'confirmed') return [];
  return leaders
    .filter(({ term }) => term >= write.term || without === 'no grant in an old term')
    .filter(({ isRecovered }) => isRecovered || without === 'no read before recovery');
}

/** Returns the processes that lack the write, and whose map could be all that a holder has. */
function staleSourcesOf(state: State, leader: Leader, { without }: Setup): Group {
  const lacking = liveOf(state) & groupWhere(state.processes, ({ hasWrite }) => !hasWrite);
  if (leader.recorded === NOBODY || without === 'a holder pulls') return lacking;
  return lacking & (only(leader.id) | leader.recorded | leader.formerList);
}
