/**
 * The voters' record: Raft with one record in place of a log, where one of two voters may go on
 * alone once the other's address has a new process.
 *
 * Any record that was ever written may reach any process at any time. A crash is the same as a
 * long pause until a new process takes the address, so there is only one kind of fault.
 */
import type { Model, Step } from './explorer.ts';
import { groupWhere, has, membersOf, nameOf, namesOf, NOBODY, only } from './groups.ts';
import { sizeOf, subsetsOf, type Group, type Id } from './groups.ts';

export type PairRule =
  | 'a change is announced'
  | 'the survivor needs the mark'
  | 'the survivor needs a new process'
  | 'a first write changes no voter'
  | 'a first write has no mark'
  | 'a write that changes voters has no mark'
  | 'a write changes at most one voter'
  | 'a write needs a majority';

export interface PairSetup {
  readonly terms: number;
  /** The writes of all leaders together, after the record that the search starts with. */
  readonly writes: number;
  readonly replacements: number;
  readonly without?: PairRule;
}

interface VoterRecord {
  readonly term: number;
  readonly voters: Group;
  readonly isMarked: boolean;
  /** Indexes of the records that it builds on, then its own. The length is its version. */
  readonly lineage: readonly number[];
}

type Role =
  | { readonly is: 'follower' | 'replaced' | 'leader' }
  | { readonly is: 'writer'; readonly acks: Group };

interface Node {
  readonly term: number;
  readonly hasVoted: boolean;
  /** An index into `records`. */
  readonly record: number;
  readonly role: Role;
}

interface State {
  readonly nodes: readonly Node[];
  /** Every record so far. The first is that of a new process. */
  readonly records: readonly VoterRecord[];
  /** A bit for each index into `records`. */
  readonly committed: number;
}

type Steps = Generator<Step<State>>;

const ADDRESSES = 3;
const NO_RECORD: VoterRecord = { term: 0, voters: NOBODY, isMarked: false, lineage: [] };
const FOLLOWER: Role = { is: 'follower' };
const NEW_NODE: Node = { term: 0, hasVoted: false, record: 0, role: FOLLOWER };
const REPLACED: Node = { ...NEW_NODE, role: { is: 'replaced' } };

export function pairModel(setup: PairSetup): Model<State> {
  return {
    starts: [
      startOf(0b001, 0b001, false),
      startOf(0b011, 0b011, false),
      startOf(0b011, 0b011, true),
      startOf(0b111, 0b011, false),
    ],
    *steps(state) {
      for (const id of membersOf(liveOf(state))) yield* nodeSteps(state, id, setup);
    },
    keyOf,
    violationOf,
    milestonesOf,
  };
}

/** The first process leads term 1, and has committed a record that the `informed` ones have. */
function startOf(voters: Group, informed: Group, isMarked: boolean): Step<State> {
  const record = { term: 1, voters, isMarked, lineage: [1] };
  const follower: Node = { ...NEW_NODE, term: 1, hasVoted: true, record: 1 };
  const nodes = Array.from({ length: ADDRESSES }, (_, id) =>
    has(informed, id) ? follower : NEW_NODE,
  ).with(0, { ...follower, role: { is: 'leader' } });
  const text = `${nameOf(0)} has committed ${describe(record)}`;
  return [text, { nodes, records: [NO_RECORD, record], committed: only(1) }];
}

function* nodeSteps(state: State, id: Id, setup: PairSetup): Steps {
  const { nodes, records } = state;
  const { role, term } = nodes[id]!;
  const mayWrite = records.length - 2 < setup.writes;
  if (mayWrite && has(recordOf(state, id).voters, id)) {
    if (role.is === 'leader') yield* writeSteps(state, id, undefined, setup);
    for (let next = term + 1; next <= setup.terms; next++) {
      yield* electionSteps(withNode(state, id, { term: next, hasVoted: true }), id, setup);
    }
  }
  if (role.is === 'writer') yield* ackSteps(state, id, role.acks, setup);
  for (const [index, record] of records.entries()) {
    if (!isNewer(record, recordOf(state, id))) continue;
    yield [`${nameOf(id)} receives ${describe(record)}`, receive(state, id, index)];
  }
  if (nodes.length === ADDRESSES + setup.replacements) return;
  const replaced = { ...state, nodes: [...nodes.with(id, REPLACED), NEW_NODE] };
  yield [`${nameOf(nodes.length)} replaces ${nameOf(id)} at its address`, replaced];
}

/** Only elections that succeed, because the others just make voters refuse more. */
function* electionSteps(state: State, id: Id, setup: PairSetup): Steps {
  const { without } = setup;
  const { term } = state.nodes[id]!;
  const record = recordOf(state, id);
  const { isMarked, voters } = record;
  // An answer with a newer record ends the candidacy, so that vote never counts.
  const willing = groupWhere(state.nodes, (node) => {
    const mayVote = node.term < term || (node.term === term && !node.hasVoted);
    return mayVote && !isNewer(state.records[node.record]!, record);
  });
  for (const electors of subsetsOf(voters & willing & liveOf(state))) {
    if (sizeOf(electors) + 1 !== majorityOf(voters)) continue;
    const vote = { term, hasVoted: true, role: FOLLOWER };
    const next = membersOf(electors).reduce((each, voter) => withNode(each, voter, vote), state);
    yield* writeSteps(next, id, electors | only(id), setup);
  }
  if (sizeOf(voters) !== 2) return;
  if (!isMarked && without !== 'the survivor needs the mark') return;
  if ((voters & liveOf(state)) === voters && without !== 'the survivor needs a new process') return;
  yield [
    `${nameOf(id)} elects itself alone in term ${term}`,
    settle(write(state, id, only(id), false), id, setup),
  ];
}

/** @param electors the votes for the leader, if this is its first write */
function* writeSteps(state: State, id: Id, electors: Group | undefined, setup: PairSetup): Steps {
  const { without } = setup;
  const before = recordOf(state, id);
  const isFirst = electors !== undefined;
  const verb = isFirst ? `is elected by ${namesOf(electors)}, and writes` : 'writes';
  const isFrozen = isFirst
    ? without !== 'a first write changes no voter'
    : before.isMarked && without !== 'a change is announced';
  for (const voters of subsetsOf(before.voters | liveOf(state))) {
    const changes = sizeOf(voters ^ before.voters);
    if (voters === NOBODY || (changes > 0 && isFrozen)) continue;
    if (changes > 1 && without !== 'a write changes at most one voter') continue;
    const mayMark =
      sizeOf(voters) === 2 &&
      (!isFirst || without === 'a first write has no mark') &&
      (changes === 0 || without === 'a write that changes voters has no mark');
    for (const isMarked of mayMark ? [false, true] : [false]) {
      const next = settle(write(state, id, voters, isMarked), id, setup);
      yield [`${nameOf(id)} ${verb} ${describe(recordOf(next, id))}`, next];
    }
  }
}

function* ackSteps(state: State, id: Id, acks: Group, setup: PairSetup): Steps {
  const { term, voters } = recordOf(state, id);
  for (const voter of membersOf(voters & liveOf(state) & ~acks)) {
    if (state.nodes[voter]!.term > term) continue;
    const role: Role = { is: 'writer', acks: acks | only(voter) };
    const next = withNode(receive(state, voter, state.nodes[id]!.record), id, { role });
    yield [`${nameOf(voter)} acknowledges the write of ${nameOf(id)}`, settle(next, id, setup)];
  }
}

/** Commits a write as soon as it has enough acknowledgements. */
function settle(state: State, id: Id, { without }: PairSetup): State {
  const { record, role } = state.nodes[id]!;
  const { voters } = recordOf(state, id);
  const needed = without === 'a write needs a majority' ? sizeOf(voters) / 2 : majorityOf(voters);
  if (role.is !== 'writer' || sizeOf(role.acks) < needed) return state;
  const committed = state.committed | only(record);
  return withNode({ ...state, committed }, id, { role: { is: 'leader' } });
}

function write(state: State, id: Id, voters: Group, isMarked: boolean): State {
  const index = state.records.length;
  const lineage = [...recordOf(state, id).lineage, index];
  const records = [...state.records, { term: state.nodes[id]!.term, voters, isMarked, lineage }];
  const role: Role = { is: 'writer', acks: voters & only(id) };
  return withNode({ ...state, records }, id, { record: index, role });
}

/** A process adopts every newer record, even one from an old term. */
function receive(state: State, id: Id, index: number): State {
  const record = state.records[index]!;
  const next = adoptTerm(state, id, record.term);
  if (!isNewer(record, recordOf(state, id))) return next;
  return withNode(next, id, { record: index, role: FOLLOWER });
}

function adoptTerm(state: State, id: Id, term: number): State {
  if (term <= state.nodes[id]!.term) return state;
  return withNode(state, id, { term, hasVoted: false, role: FOLLOWER });
}

/** Committed records must form one line, or else one is lost or two leaders have committed. */
function violationOf({ committed, records }: State): string | undefined {
  const line = records.filter((_, index) => has(committed, index));
  for (const [i, later] of line.entries()) {
    const lost = line.slice(0, i).find(({ lineage }) => !later.lineage.includes(lineage.at(-1)!));
    if (lost !== undefined) return `${describe(lost)} and ${describe(later)} are both committed`;
  }
  return undefined;
}

function* milestonesOf({ committed, records }: State): Generator<string> {
  for (const [index, { lineage, term, voters }] of records.entries()) {
    if (!has(committed, index)) continue;
    const before = records[lineage.at(-2) ?? index]!;
    const hasChanged = voters !== before.voters;
    if (term > before.term) yield hasChanged ? 'a survivor commits' : 'an elected leader commits';
    else if (hasChanged && lineage.some((each) => records[each]!.isMarked)) {
      yield 'a marked pair changes';
    }
  }
}

/** Describes each process without names, and sorts them, so that symmetric states are equal. */
function keyOf({ committed, nodes, records }: State): string {
  const keys = nodes.map(({ hasVoted, record, role, term }, id) => {
    const seats = groupWhere(records, ({ voters }) => has(voters, id));
    let key = `${role.is[0]}${term}${+hasVoted}${record}.${seats}`;
    for (const other of nodes) {
      if (other.role.is === 'writer' && has(other.role.acks, id)) key += `,${other.record}`;
    }
    return key;
  });
  const history = records.map((each) => `${each.term}${+each.isMarked}${each.lineage.at(-2) ?? 0}`);
  return [committed, history.join(''), ...keys.toSorted()].join('|');
}

function majorityOf(voters: Group): number {
  return Math.floor(sizeOf(voters) / 2) + 1;
}

function isNewer(a: VoterRecord, b: VoterRecord): boolean {
  return a.term === b.term ? a.lineage.length > b.lineage.length : a.term > b.term;
}

function liveOf({ nodes }: State): Group {
  return groupWhere(nodes, ({ role }) => role.is !== 'replaced');
}

function recordOf({ nodes, records }: State, id: Id): VoterRecord {
  return records[nodes[id]!.record]!;
}

function withNode(state: State, id: Id, change: Partial<Node>): State {
  return { ...state, nodes: state.nodes.with(id, { ...state.nodes[id]!, ...change }) };
}

function describe({ isMarked, lineage, term, voters }: VoterRecord): string {
  return `record ${term}.${lineage.length} ${namesOf(voters)}${isMarked ? ' with the mark' : ''}`;
}
