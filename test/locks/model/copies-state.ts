/**
 * The state of the model of recorded copies.
 *
 * It follows a single write. Maps only grow, and no rule looks at their content, so if any write
 * can be lost, then so can this one. For the same reason there is no gossip and no background
 * flush: both could only help.
 */
import type { Exemption, Setup } from './copies-rules.ts';
import type { Step } from './explorer.ts';
import { groupWhere, has, nameOf, NOBODY, only, type Group, type Id } from './groups.ts';

/** `leaving` has handed over but still takes part, which only a missing rule allows. */
const STATUSES = ['running', 'leaving', 'crashed', 'handed over', 'left alone'] as const;
export type Status = (typeof STATUSES)[number];

export interface Process {
  readonly machine: number;
  readonly hasDisk: boolean;
  readonly status: Status;
  readonly term: number;
  /** Whether its map has the write, or had it at its end. */
  readonly hasWrite: boolean;
  /** True if it got a hand-over from a process with the write. Only the invariant reads this. */
  readonly isHeir: boolean;
}

export interface Leader {
  readonly id: Id;
  readonly term: number;
  readonly isRecovered: boolean;
  /** The live members that it has pulled from since all copies were gone. */
  readonly pulled: Group;
  readonly recorded: Group;
  readonly wanted: Group;
  /** True if the record has `wanted`, but the reply is still on its way. */
  readonly hasLanded: boolean;
  readonly joining: Group;
  /** Who has the write in this term: first the writer, then the leader, then others. */
  readonly acks: Group;
  /** What `recorded` was before. It's kept only if a holder may use it. */
  readonly formerList: Group;
}

export type Write =
  | { readonly stage: 'unwritten' }
  | { readonly stage: 'open'; readonly writer: Id }
  | { readonly stage: 'confirmed'; readonly term: number };

export interface State {
  readonly processes: readonly Process[];
  /** The machines whose disks have the write. */
  readonly saved: Group;
  /** The lock record, and the list of a compare-and-set that is on its way to it. */
  readonly record: { readonly term: number; readonly copies: Group; readonly pending: Group };
  /** All processes that believe that they lead, by rising term. */
  readonly leaders: readonly Leader[];
  readonly write: Write;
  /** The recoveries that missed the write for an exempt reason. */
  readonly losses: readonly { readonly term: number; readonly exemption: Exemption }[];
}

export function startOf({ disks }: Setup): Step<State> {
  const processes = disks.map((hasDisk, machine) => newProcess(machine, hasDisk, false));
  const state: State = {
    processes,
    saved: NOBODY,
    record: { term: 1, copies: NOBODY, pending: NOBODY },
    leaders: [newLeader(0, 1, NOBODY)],
    write: { stage: 'unwritten' },
    losses: [],
  };
  return [`${nameOf(0)} leads term 1`, withProcess(state, 0, { term: 1 })];
}

export function newProcess(machine: number, hasDisk: boolean, hasWrite: boolean): Process {
  return { machine, hasDisk, status: 'running', term: 0, hasWrite, isHeir: false };
}

export function newLeader(id: Id, term: number, copies: Group): Leader {
  return {
    id,
    term,
    isRecovered: copies === NOBODY || has(copies, id),
    pulled: NOBODY,
    recorded: copies,
    wanted: copies,
    hasLanded: false,
    joining: NOBODY,
    acks: NOBODY,
    formerList: NOBODY,
  };
}

export function liveOf({ processes }: State): Group {
  return groupWhere(processes, ({ status }) => status === 'running' || status === 'leaving');
}

/** True if a process of the group has started from the disk of one of these machines. */
export function usesDiskOf({ processes }: State, group: Group, machines: number[]): boolean {
  return processes.some(
    ({ hasDisk, machine }, id) => has(group, id) && hasDisk && machines.includes(machine),
  );
}

export function withProcess(state: State, id: Id, change: Partial<Process>): State {
  return { ...state, processes: state.processes.with(id, { ...state.processes[id]!, ...change }) };
}

export function withLeader(state: State, { term }: Leader, change: Partial<Leader>): State {
  const leaders = state.leaders.map((each) => (each.term === term ? { ...each, ...change } : each));
  return { ...state, leaders };
}

export function adopt(state: State, id: Id, term: number, { without }: Setup): State {
  if (term <= state.processes[id]!.term) return state;
  const next = withProcess(state, id, { term });
  return without === 'a higher term deposes a leader' ? next : depose(next, id);
}

export function depose(state: State, id: Id): State {
  return { ...state, leaders: state.leaders.filter((leader) => leader.id !== id) };
}

export function pull(state: State, id: Id, source: Id): State {
  return state.processes[source]!.hasWrite ? withProcess(state, id, { hasWrite: true }) : state;
}

export function flush(state: State, id: Id): State {
  const { hasDisk, hasWrite, machine } = state.processes[id]!;
  return hasDisk && hasWrite ? { ...state, saved: state.saved | only(machine) } : state;
}

/**
 * Describes each machine without names and sorts them, so that symmetric states are equal. Terms
 * count only by their order, which keeps the number of states finite without a limit on them.
 */
export function keyOf(state: State): string {
  const { leaders, losses, processes, record, saved, write } = state;
  const machines: string[] = [];
  for (const [id, { machine }] of processes.entries()) {
    machines[machine] ??= has(saved, machine) ? '|+' : '|-';
    machines[machine] += processKeyOf(state, id);
  }
  let key = write.stage[0]!;
  for (const { hasLanded, isRecovered, term } of leaders) {
    const age = write.stage === 'confirmed' ? 1 + Math.sign(term - write.term) : 0;
    key += String.fromCharCode(bitsOf(hasLanded, isRecovered, term === record.term) + 8 * age);
  }
  const lost = losses.map(({ exemption, term }) => `${rankOf(state, term)}${exemption}`);
  if (lost.length > 0) key += [...new Set(lost)].toSorted().join('');
  return [key, ...machines.toSorted()].join('');
}

function processKeyOf(state: State, id: Id): string {
  const { leaders, processes, record, write } = state;
  const { hasDisk, hasWrite, isHeir, status, term } = processes[id]!;
  const bit = (group: Group): number => (group >> id) & 1;
  const listed = bit(record.copies) | (bit(record.pending) << 1);
  let isNamed = listed !== 0;
  let roles = '';
  for (const { acks, formerList, id: leader, joining, pulled, recorded, wanted } of leaders) {
    let role = bit(recorded) | (bit(wanted) << 1) | (bit(joining) << 2) | (bit(pulled) << 3);
    role |= (bit(acks) << 4) | (bit(only(leader)) << 5) | (bit(formerList) << 6);
    roles += String.fromCharCode(0x80 | role);
    isNamed ||= role !== 0;
  }
  // How a process ended matters only while something names it.
  if (!isNamed && status !== 'running' && status !== 'leaving') return hasDisk ? 'd' : 'n';
  const flags = bitsOf(hasDisk, hasWrite, isHeir, write.stage === 'open' && write.writer === id);
  return String.fromCharCode(STATUSES.indexOf(status), rankOf(state, term), listed, flags) + roles;
}

/** Returns the number of leaders with a lower term. */
function rankOf({ leaders }: State, term: number): number {
  return leaders.reduce((count, leader) => count + Number(leader.term < term), 0);
}

function bitsOf(...flags: boolean[]): number {
  return flags.reduce((bits, flag) => 2 * bits + Number(flag), 0);
}
