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
    text: 'this.#sendAnswer(env, request.member, noteOf(why, id, deadlineMs));',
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

interface JoinBug extends Mutation {
  /** The checkers of `sim search --faults joins` that must report it. */
  readonly checkers: readonly string[];
  /** A seed that has found it. The search starts there to save time, and goes on if it has to. */
  readonly firstSeed: number;
}

export const JOIN_BUGS: readonly JoinBug[] = [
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
