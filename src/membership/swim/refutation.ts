/**
 * Handles updates about the local node: it refutes a suspicion or a death, resolves a name
 * conflict, and stops if it is evicted.
 */
import { compareInstances } from '../members/merge-order.ts';
import { equalMemberInfo, type MemberUpdate } from '../members/member-info.ts';
import { coverageMark } from '../../core/index.ts';
import { memberSnapshot } from '../list/member-events.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';
import type { Advisers } from './advisers.ts';
import type { LocalHealth } from './local-health.ts';

/** Returns true if the sender needs a refutation in return. */
export function handleUpdateAboutSelf(
  env: MembershipEnv,
  update: MemberUpdate,
  list: MemberList & Advisers & { readonly health: LocalHealth },
): boolean {
  const { self } = list;
  const { info, status } = update;
  if (info.nodeId !== self.info.nodeId) return handleNameConflict(env, update, list);
  if (self.currentUpdate.status === 'left') return false;
  if (status === 'evicted') {
    coverageMark('evicted');
    env.emit({ type: 'member-evicted', member: memberSnapshot(self.info, 'evicted', list.book) });
    list.watchers?.sendToWatchers(env, update); // They would report the exit as a crash.
    env.stop('evicted');
    return false;
  }
  const isSuspected = status === 'suspect' || status === 'dead';
  if (info.generation < self.info.generation) return isSuspected || status === 'left';
  if (info.generation > self.info.generation || status === 'left') {
    return raiseGeneration(env, info.generation, list); // Forged: only a newer generation wins.
  }
  if (info.incarnation < self.info.incarnation) {
    if (status === 'suspect') list.condition.handleAccusation(env, update, false);
    return isSuspected;
  }
  if (isSuspected) {
    coverageMark('refutation');
    const { accusers } = update;
    list.health.applyDelta(1);
    list.counters.refutations++;
    env.emit({ type: 'accused', status, accusers, health: list.health.score });
    const isPortClosed = accusers.some(({ met }) => met === 'refused');
    self.refute(info.incarnation, isPortClosed ? 'no' : self.info.streams);
    list.condition.handleAccusation(env, update, true);
    list.bursts?.noteRefutation(env, status);
  } else {
    if (equalMemberInfo(info, self.info)) return false;
    coverageMark('forgery');
    self.refute(info.incarnation, self.info.streams);
  }
  list.announceChange(env);
  return true;
}

/** Handles another instance of this name: an earlier one of this node, or a live rival. */
function handleNameConflict(
  env: MembershipEnv,
  { info, status }: MemberUpdate,
  list: MemberList,
): boolean {
  const { self } = list;
  if (compareInstances(info, self.info) < 0) {
    if (list.selfSlot >= 0) return true; // The older one loses.
    // The cluster accepts this node in its place, even if it still runs behind a partition.
    if (status !== 'left' && status !== 'evicted') self.replace(info);
    return false;
  }
  if (list.selfSlot < 0) {
    // Not joined yet. The seed that accepts this node first checks if the other instance answers.
    coverageMark('newcomer-rivalled');
    raiseGeneration(env, info.generation, list);
    return false;
  }
  // An instance at the address of this node is always an earlier one.
  const isPast = list.book.addressOf(info.peer) === list.book.addressOf(env.self);
  const hasEnded = isPast || (status !== 'alive' && status !== 'suspect');
  if (!hasEnded) {
    const own = self.info;
    const yields =
      own.firstGeneration !== info.firstGeneration
        ? own.firstGeneration > info.firstGeneration
        : own.nodeId > info.nodeId;
    env.emit({ type: 'name-conflict', name: self.name, yields });
    if (yields) {
      coverageMark('conflict-yield');
      env.stop('name-taken');
      return false;
    }
  }
  coverageMark('conflict-raise');
  return raiseGeneration(env, info.generation, list);
}

function raiseGeneration(env: MembershipEnv, generation: number, list: MemberList): true {
  list.self.raiseGenerationAbove(generation);
  list.announceChange(env);
  return true;
}
