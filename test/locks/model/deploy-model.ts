/**
 * A deploy while locks are idle: after one confirmed write, each process is stopped and replaced.
 * The only leaders are those that repair the record, and the next stop waits for them.
 *
 * A recorded copy must run at all times, so no exemption is needed.
 */
import { endSteps, restartSteps } from './copies-faults.ts';
import { violationOf } from './copies-invariant.ts';
import { leaderSteps, takeSteps, writeSteps } from './copies-model.ts';
import type { Rule, Setup } from './copies-rules.ts';
import { keyOf, liveOf, startOf, type State } from './copies-state.ts';
import type { Model, Step } from './explorer.ts';
import { membersOf, nameOf, namesOf, NOBODY, sizeOf } from './groups.ts';

export function deployModel(processes: number, without?: Rule): Model<State> {
  const setup: Setup = {
    disks: Array.from({ length: processes }, () => false),
    isDurable: false,
    leaders: 1,
    ends: processes,
    restarts: processes,
    exemptions: [],
    ...(without && { without }),
  };
  return {
    starts: [startOf(setup)],
    steps: (state) => deploySteps(state, setup),
    keyOf,
    violationOf(state) {
      const { copies } = state.record;
      const isLost = copies !== NOBODY && (copies & liveOf(state)) === NOBODY;
      return isLost ? `none of ${namesOf(copies)} runs` : violationOf(state, setup);
    },
    *milestonesOf(state) {
      const isIdle = state.leaders.length === 0 && !needsRepair(state, setup);
      if (isIdle && state.processes.length === 2 * processes) yield 'a complete deploy';
      else if (deploySteps(state, setup).next().done === true) yield 'a dead end';
    },
  };
}

function* deploySteps(state: State, setup: Setup): Generator<Step<State>> {
  const [leader] = state.leaders;
  const live = liveOf(state);
  yield* restartSteps(state, setup);
  if (leader !== undefined) {
    yield* leaderSteps(state, setup);
    yield* writeSteps(state, setup);
    const isDone = state.write.stage === 'confirmed' && leader.wanted === leader.recorded;
    if (!isDone || needsRepair(state, setup)) return;
    yield [`${nameOf(leader.id)} frees the record`, { ...state, leaders: [] }];
  } else if (needsRepair(state, setup)) yield* takeSteps(state, setup);
  else if (sizeOf(live) === setup.disks.length) {
    for (const id of membersOf(live))
      if (id < setup.disks.length) yield* endSteps(state, id, setup);
  }
}

function needsRepair(state: State, { without }: Setup): boolean {
  const { copies } = state.record;
  const live = liveOf(state);
  if ((copies & ~live) !== NOBODY) return without !== 'a departed copy is repaired';
  return sizeOf(copies) === 1 && sizeOf(live) > 1 && without !== 'a single copy is repaired';
}
