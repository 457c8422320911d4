/** Bugs that a test plants itself, to show that its search or its checker can fail. */
import { rmSync } from 'node:fs';
import type { TestContext } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { plantInPackage, type Mutation } from './mutate.ts';

/** Returns the folder of a package with the bug. It's removed after the test. */
export function buildWith({ onTestFinished }: TestContext, bug: Mutation): string {
  const folder = plantInPackage(root, bug);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export const CALL_BUGS = {
  resultsDropped: {
    id: 'results-not-kept',
    what: 'the results for a caller that was declared dead are dropped',
    file: 'features/send/protocol.ts',
    text: 'this.#outbox.keepDropped(member, payload);',
    instead: '{}',
  },
  cancelsNotSent: {
    id: 'cancels-not-sent',
    what: "a caller that gives up a call doesn't tell the receiver",
    file: 'features/send/protocol.ts',
    text: 'this.#sendCancel(env, request, why);',
    instead: '',
  },
  noDrain: {
    id: 'leave-without-drain',
    what: 'the cluster stops working for the handlers that are running when a leave begins',
    file: 'cluster/departure.ts',
    text: 'receive.isBusy ? this.#drain(endMs) : locks.close(endMs);',
    instead: 'locks.close(endMs);',
  },
  noRerouting: {
    id: 'refused-call-not-rerouted',
    what: "`ring.send` fails instead of waiting for a key's next owner",
    file: 'features/ring/api/owner-route.ts',
    text: "if (error.code === 'MEMBER_LEAVING') return this.#afterLeaver();",
    instead: '',
  },
} as const satisfies Record<string, Mutation>;

interface SearchBug extends Mutation {
  /** The checkers of its search that must report it. */
  readonly checkers: readonly string[];
  /** A seed that has found it. The search starts there to save time, and goes on if it has to. */
  readonly firstSeed: number;
}

export const JOIN_BUGS: readonly SearchBug[] = [
  {
    id: 'join-does-not-await-data',
    what: 'a join resolves before the state and the map have arrived',
    file: 'cluster/joining/wait-for-data.ts',
    text: 'Promise.race([instance.loaded,',
    instead: 'Promise.race([undefined,',
    checkers: ['missing-map'],
    firstSeed: 29,
  },
  {
    id: 'join-does-not-await-members',
    what: 'the first sync ends without the member list of a ready member',
    file: 'features/state/sync/sync-sources.ts',
    text: "readyList.hasArrived ? 'copying' : 'listing'",
    instead: "'copying'",
    checkers: ['missing-member'],
    firstSeed: 2,
  },
  {
    id: 'cancelled-join-is-silent',
    what: 'a cancelled join resolves without the data, and without a warning',
    file: 'cluster/joining/wait-for-data.ts',
    text: '!== undefined) onIncomplete();',
    instead: '!== undefined && !signal?.aborted) onIncomplete();',
    checkers: ['cancelled-join'],
    firstSeed: 129,
  },
  {
    id: 'silence-settles-the-map',
    what: 'a seed that does not answer counts as one that has no map',
    file: 'membership/discovery/candidates.ts',
    text: ', ...this.silentSeeds]',
    instead: ']',
    checkers: ['empty-map'],
    firstSeed: 75,
  },
  {
    id: 'new-cluster-does-not-listen',
    what: 'restarted seeds start a new cluster before its running members can dial them',
    file: 'membership/discovery/candidates.ts',
    text: 'some(({ report }) => report.isFixed)',
    instead: 'some(() => false)',
    checkers: ['empty-map'],
    firstSeed: 6,
  },
  {
    id: 'rejected-join-not-withdrawn',
    what: 'a process whose join has rejected exits without telling the members that list it',
    file: 'cluster/node-instance.ts',
    text: 'protocol.withdraw(env)',
    instead: 'undefined',
    checkers: ['abandoned-join'],
    firstSeed: 222,
  },
];

export const COUNTER_BUGS: readonly SearchBug[] = [
  {
    id: 'holder-does-not-catch-up',
    what: 'a holder starts without the writes that its grant names',
    file: 'features/state/locked/witness.ts',
    text: 'log.positionFor(holder, scopesOf(names));',
    instead: '0;',
    checkers: ['stale-read'],
    firstSeed: 2,
  },
  {
    id: 'no-sync-in-new-term',
    what: 'a holder does not ask the witnesses for the writes of earlier terms',
    file: 'features/state/locked/catch-up.ts',
    text: 'witnesses.missing(leadership, isSynced);',
    instead: '[];',
    checkers: ['stale-read'],
    firstSeed: 21,
  },
  {
    id: 'write-skips-leader',
    what: 'a write under a lock does not wait for the lock leader',
    file: 'features/state/locked/locked-wait.ts',
    text: '!isDone(leader);',
    instead: 'false;',
    checkers: ['stale-read'],
    firstSeed: 3,
  },
  {
    id: 'write-skips-witnesses',
    what: 'a write under a lock waits only for the lock leader and one copy',
    file: 'features/state/locked/locked-wait.ts',
    text: 'one.nodeId !== leader.nodeId',
    instead: 'false',
    checkers: ['stale-read'],
    firstSeed: 24,
  },
  {
    id: 'release-does-not-wait',
    what: 'a lock is released before the writes that nobody awaits are confirmed',
    file: 'features/state/api/locked-map.ts',
    text: 'open?.size',
    instead: 'false',
    checkers: ['stale-read'],
    firstSeed: 19,
  },
  {
    id: 'expired-lease-writes',
    what: 'a function can write after its lease has expired',
    file: 'features/state/api/write-waits.ts',
    text: 'this.#locked.hasExpired(what)',
    instead: 'false',
    checkers: ['expired-write'],
    firstSeed: 10,
  },
  {
    id: 'write-needs-no-copy',
    what: 'an awaited write resolves before another member has it',
    file: 'features/state/api/write-waits.ts',
    text: 'else await open.ended;',
    instead: 'else open.ended.catch(() => {});',
    checkers: ['lone-write'],
    firstSeed: 1,
  },
];
