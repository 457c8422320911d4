/** Crashes, clean leaves and restarts in the model of recorded copies. */
import type { Setup } from './copies-rules.ts';
import {
  depose,
  flush,
  liveOf,
  newProcess,
  pull,
  withProcess,
  type State,
  type Status,
} from './copies-state.ts';
import type { Step } from './explorer.ts';
import { has, membersOf, nameOf, NOBODY, only, sizeOf, type Id } from './groups.ts';

type Steps = Generator<Step<State>>;

export function* faultSteps(state: State, setup: Setup): Steps {
  const { processes } = state;
  const ends = processes.filter(({ status }) => status !== 'running').length;
  for (const [id, { status }] of processes.entries()) {
    if (status === 'running' && ends < setup.ends) yield* endSteps(state, id, setup);
    if (status !== 'leaving') continue;
    // What counts is that its hand-over lacked the write.
    const next = withProcess(state, id, { hasWrite: false });
    yield [`${nameOf(id)} exits`, end(next, id, 'handed over')];
  }
  if (processes.length < setup.disks.length + setup.restarts) yield* restartSteps(state, setup);
}

export function* endSteps(state: State, id: Id, setup: Setup): Steps {
  const { without } = setup;
  const name = nameOf(id);
  yield [`${name} crashes`, end(state, id, 'crashed')];
  const flushed = without === 'a leaving process flushes' ? state : flush(state, id);
  const others = liveOf(state) & ~only(id);
  if (sizeOf(others) === 0) yield [`${name} leaves as the last`, end(flushed, id, 'left alone')];
  for (const heir of membersOf(others)) {
    const next = handOver(flushed, id, heir, setup);
    yield [`${name} hands over to ${nameOf(heir)}, and leaves`, end(next, id, 'handed over')];
    if (without !== 'no acknowledgement after the hand-over') continue;
    if (state.processes[id]!.hasWrite) continue;
    yield [`${name} hands over to ${nameOf(heir)}`, withProcess(next, id, { status: 'leaving' })];
  }
}

/** A machine keeps its disk, even while a process runs there without it. */
export function* restartSteps(state: State, { disks }: Setup): Steps {
  const { processes, saved } = state;
  const busy = membersOf(liveOf(state)).map((id) => processes[id]!.machine);
  for (const [machine, hasDisk] of disks.entries()) {
    if (busy.includes(machine)) continue;
    for (const usesDisk of hasDisk ? [true, false] : [false]) {
      const process = newProcess(machine, usesDisk, usesDisk && has(saved, machine));
      const how = usesDisk ? `from the disk of ${nameOf(machine)}` : 'without a disk';
      const text = `${nameOf(processes.length)} starts ${how}`;
      yield [text, { ...state, processes: [...processes, process] }];
    }
  }
}

function handOver(state: State, id: Id, heir: Id, { without }: Setup): State {
  let next = without === 'a leaving process hands over' ? state : pull(state, heir, id);
  if (state.processes[id]!.hasWrite) next = withProcess(next, heir, { isHeir: true });
  if (without === 'the pulls start again when a member leaves') return next;
  return { ...next, leaders: next.leaders.map((leader) => ({ ...leader, pulled: NOBODY })) };
}

function end(state: State, id: Id, status: Status): State {
  // If it was joining, it could only hold the leader back.
  const leaders = state.leaders.map((each) => ({ ...each, joining: each.joining & ~only(id) }));
  return withProcess(depose({ ...state, leaders }, id), id, { status, term: 0, isHeir: false });
}
