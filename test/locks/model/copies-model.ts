/**
 * The rules for writes under a lock, as steps that may happen in any order, or never.
 *
 * A request and its effect are one step, and acting on the reply is a later one. That covers any
 * delay or loss of messages, and so partitions and pauses.
 */
import { faultSteps } from './copies-faults.ts';
import { exemptionOf, isDecided, milestonesOf, violationOf } from './copies-invariant.ts';
import type { Rule, Setup } from './copies-rules.ts';
import {
  adopt,
  flush,
  keyOf,
  liveOf,
  newLeader,
  pull,
  startOf,
  usesDiskOf,
  withLeader,
  withProcess,
  type Leader,
  type State,
} from './copies-state.ts';
import type { Model, Step } from './explorer.ts';
import { has, membersOf, nameOf, namesOf, NOBODY, only, sizeOf, subsetsOf } from './groups.ts';
import type { Group, Id } from './groups.ts';

type Steps = Generator<Step<State>>;

/** The leader and two members. */
const COPIES_MAX = 3;

export function copiesModel(setup: Setup): Model<State> {
  return {
    starts: [startOf(setup)],
    *steps(state) {
      if (isDecided(state)) return;
      yield* leaderSteps(state, setup);
      yield* writeSteps(state, setup);
      if (setup.startsCalm === true && state.write.stage !== 'confirmed') return;
      yield* takeSteps(state, setup);
      yield* faultSteps(state, setup);
    },
    keyOf,
    violationOf: (state) => violationOf(state, setup),
    milestonesOf: (state) => milestonesOf(state, setup),
  };
}

/** Any process may take the record at any time, which makes a pending compare-and-set fail. */
export function* takeSteps(state: State, setup: Setup): Steps {
  const { copies } = state.record;
  const term = state.record.term + 1;
  for (const id of membersOf(liveOf(state))) {
    const next = adopt(state, id, term, setup);
    const record = { term, copies, pending: NOBODY };
    const text = `${nameOf(id)} takes the record in term ${term}, and finds ${namesOf(copies)}`;
    // Joining members could only hold a superseded leader back, so it drops them.
    const old = next.leaders.map((leader) => ({ ...leader, joining: NOBODY }));
    // At the limit, one of them notices and steps down.
    const choices = old.length < setup.leaders ? [old] : old.map((_, i) => old.toSpliced(i, 1));
    for (const kept of choices) {
      yield [text, { ...next, record, leaders: [...kept, newLeader(id, term, copies)] }];
    }
  }
}

/** Everything that leaders do apart from confirming writes. */
export function* leaderSteps(state: State, setup: Setup): Steps {
  const { leaders, record } = state;
  for (const leader of leaders) {
    if (!leader.isRecovered) yield* recoverySteps(state, leader, setup);
    yield* replySteps(state, leader, setup);
    // The changes of a superseded leader can't land, and only make it wait for more members.
    if (leader.term !== record.term) continue;
    yield* joinSteps(state, leader, setup);
    yield* changeSteps(state, leader, setup);
  }
  if (record.pending === NOBODY) return;
  // The sender may have ended by now.
  const landed = { ...state, record: { ...record, copies: record.pending, pending: NOBODY } };
  const sender = leaders.find(({ term }) => term === record.term);
  const next = sender ? withLeader(landed, sender, { hasLanded: true }) : landed;
  yield [`the record becomes ${namesOf(record.pending)}`, next];
}

function* recoverySteps(state: State, leader: Leader, setup: Setup): Steps {
  const { id, recorded, term } = leader;
  const { without } = setup;
  const others = liveOf(state) & ~only(id);
  const sources = without === 'the source is a recorded copy' ? others : others & recorded;
  for (const source of membersOf(sources)) {
    let next = without === 'the source adopts the term' ? state : adopt(state, source, term, setup);
    if (without !== 'the leader pulls from the source') next = pull(next, id, source);
    const text = `${nameOf(id)} recovers from ${nameOf(source)}`;
    yield [text, withLeader(next, leader, { isRecovered: true, pulled: NOBODY })];
  }
  if ((others & recorded) !== NOBODY && without !== 'copies are gone for certain') return;
  for (const source of membersOf(others & ~leader.pulled)) {
    const next = without === 'the leader pulls from live members' ? state : pull(state, id, source);
    const text = `${nameOf(id)} asks the live member ${nameOf(source)} for its map`;
    yield [text, withLeader(next, leader, { pulled: leader.pulled | only(source) })];
  }
  if (awaitsDisk(state, leader, setup)) return;
  const exemption = exemptionOf(state, leader, setup);
  const next = exemption ? { ...state, losses: [...state.losses, { term, exemption }] } : state;
  const text = `${nameOf(id)} recovers without a copy, having reached ${namesOf(leader.pulled)}`;
  yield [text, withLeader(next, leader, { isRecovered: true, pulled: NOBODY })];
}

/** A copy can be seen leaving only if another member ran, and then it has handed over. */
function awaitsDisk(state: State, leader: Leader, { without }: Setup): boolean {
  if (without === 'the leader waits for a disk') return false;
  const copies = membersOf(leader.recorded).map((id) => state.processes[id]!);
  const seenLeaving = copies.filter(({ status }) => status === 'handed over').length;
  const needed = without === 'only the leaving of every copy excuses the disks' ? 1 : copies.length;
  const disks = copies.filter(({ hasDisk }) => hasDisk).map(({ machine }) => machine);
  if (disks.length === 0 || seenLeaving >= needed) return false;
  return !usesDiskOf(state, leader.pulled | only(leader.id), disks);
}

/** A member joins in one step. An earlier invitation would only make the leader wait for it. */
function* joinSteps(state: State, leader: Leader, setup: Setup): Steps {
  const { id, joining, recorded, term, wanted } = leader;
  const { without } = setup;
  if (!leader.isRecovered && without !== 'no invitation before recovery') return;
  for (const member of membersOf(liveOf(state) & ~(only(id) | joining | (recorded & wanted)))) {
    let next = state;
    if (without !== 'a joining member adopts the term') next = adopt(next, member, term, setup);
    if (without !== 'a joining member pulls') next = pull(next, member, id);
    if (without !== 'a joining member flushes') next = flush(next, member);
    const text = `${nameOf(member)} joins ${nameOf(id)}`;
    yield [text, withLeader(next, leader, { joining: joining | only(member) })];
  }
}

function* changeSteps(state: State, leader: Leader, { without }: Setup): Steps {
  const { id, joining, recorded } = leader;
  if (!leader.isRecovered && without !== 'no change before recovery') return;
  if (leader.wanted !== recorded && without !== 'one change at a time') return;
  const mayBeSingle =
    liveOf(state) === only(id) || without === 'the last member stays unless the leader is alone';
  const next = without === 'the leader flushes before it records itself' ? state : flush(state, id);
  for (const members of subsetsOf((recorded | joining) & ~only(id))) {
    const wanted = members | only(id);
    if (wanted === leader.wanted || sizeOf(wanted) > COPIES_MAX) continue;
    if (members === NOBODY && !mayBeSingle) continue;
    const sent = { ...next, record: { ...state.record, pending: wanted } };
    const change = { wanted, joining: joining & ~wanted, hasLanded: false };
    yield [`${nameOf(id)} wants ${namesOf(wanted)}`, withLeader(sent, leader, change)];
  }
}

/** The leader gets the record's reply, or gives up on a joining member. */
function* replySteps(state: State, leader: Leader, { without }: Setup): Steps {
  const { id, joining, recorded, wanted } = leader;
  if (leader.hasLanded) {
    const formerList =
      without === 'a holder uses no list from before its grant' ? recorded : NOBODY;
    const next = withLeader(state, leader, { recorded: wanted, hasLanded: false, formerList });
    yield [`${nameOf(id)} learns that ${namesOf(wanted)} is recorded`, next];
  }
  for (const member of membersOf(joining)) {
    const next = withLeader(state, leader, { joining: joining & ~only(member) });
    yield [`${nameOf(id)} drops the joining ${nameOf(member)}`, next];
  }
}

/** The writer keeps its lease until the confirmation, and may repeat the write to a new leader. */
export function* writeSteps(state: State, setup: Setup): Steps {
  const { write } = state;
  if (write.stage === 'confirmed') return;
  const live = liveOf(state);
  const writers = write.stage === 'open' ? live & only(write.writer) : live;
  for (const leader of state.leaders) {
    for (const writer of membersOf(writers)) {
      if (leader.acks === NOBODY) yield* sendSteps(state, leader, writer, setup);
      else yield* confirmSteps(state, leader, setup);
    }
  }
}

function* sendSteps(state: State, leader: Leader, writer: Id, setup: Setup): Steps {
  const { term } = leader;
  if (state.processes[writer]!.term > term && setup.without !== 'no write in an old term') return;
  const adopted = adopt(state, writer, term, setup);
  const stored = store(adopted, writer, 'the writer flushes a durable write', setup);
  const next = withLeader(stored, leader, { acks: only(writer) });
  const text = `${nameOf(writer)} writes, and sends the write to the leader of term ${term}`;
  yield [text, { ...next, write: { stage: 'open', writer } }];
}

function* confirmSteps(state: State, leader: Leader, setup: Setup): Steps {
  const { acks, id, recorded, term } = leader;
  const { without } = setup;
  if (!has(acks, id)) {
    const next = store(state, id, 'the leader flushes a durable write', setup);
    const text = `${nameOf(id)} receives the write in term ${term}`;
    return yield [text, withLeader(next, leader, { acks: acks | only(id) })];
  }
  const missing = requiredBy(leader, setup) & ~acks;
  for (const member of membersOf(missing & liveOf(state))) {
    const isOld = state.processes[member]!.term > term;
    if (isOld && without !== 'no acknowledgement in an old term') continue;
    const next = store(state, member, 'a member flushes a durable write', setup);
    const text = `${nameOf(member)} acknowledges the write in term ${term}`;
    yield [text, withLeader(next, leader, { acks: acks | only(member) })];
  }
  if (missing !== NOBODY) return;
  if (!leader.isRecovered && without !== 'no confirmation before recovery') return;
  if (recorded === NOBODY && without !== 'no confirmation with an empty list') return;
  // Leaders that can no longer grant the lock have nothing left to do.
  const leaders = state.leaders
    .filter((each) => each.term >= term || without === 'no grant in an old term')
    .map((each) => ({ ...each, acks: NOBODY }));
  // A loss excuses only the confirmations of earlier terms.
  const losses = state.losses.filter((loss) => loss.term > term);
  const text = `${nameOf(id)} confirms the write in term ${term}`;
  yield [text, { ...state, leaders, losses, write: { stage: 'confirmed', term } }];
}

function requiredBy({ joining, recorded, wanted }: Leader, { without }: Setup): Group {
  if (without === 'recorded copies acknowledge') return wanted | joining;
  if (without === 'wanted copies acknowledge') return recorded | joining;
  if (without === 'joining members acknowledge') return recorded | wanted;
  return recorded | wanted | joining;
}

function store(state: State, id: Id, flushRule: Rule, { isDurable, without }: Setup): State {
  const next = withProcess(state, id, { hasWrite: true });
  return isDurable && without !== flushRule ? flush(next, id) : next;
}
