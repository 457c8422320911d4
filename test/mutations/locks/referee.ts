/** Planted bugs in the record of a referee. */
import type { Mutation } from '../mutate.ts';

export const REFEREE_MUTATIONS: readonly Mutation[] = [
  {
    id: 'no-compare',
    what: 'a leader writes over the record of a newer one',
    kind: 'kubernetes',
    file: 'features/locks/referee/keeper.ts',
    text: 'isOwn && record.term === node.term',
    instead: 'true',
  },
  {
    id: 'refusal-as-write',
    what: 'a write that the referee has refused counts as confirmed',
    kind: 'kubernetes',
    file: 'features/locks/referee/keeper.ts',
    text: 'else if (outcome.record === undefined) this.#mustRead = true;',
    instead:
      'else if (outcome.record === undefined) { this.#mustRead = true; if (leader) ' +
      'this.#confirm(env, leader); }',
  },
  {
    id: 'no-wait',
    what: 'a new leader does not wait for the claims in the record',
    kind: 'kubernetes',
    file: 'features/locks/referee/keeper.ts',
    text: 'NO_LEDGER, now - sinceMs)',
    instead: 'NO_LEDGER, 1e9)',
  },
  {
    id: 'empty-is-free',
    what: 'the creator of a missing record grants at once',
    kind: 'kubernetes',
    file: 'features/locks/referee/keeper.ts',
    text: '[claimOnAll(LEASE_MS * CLOCK_MARGIN - lostMs)]',
    instead: '[]',
  },
  {
    id: 'empty-has-no-jobs',
    what: 'the creator of a missing record grants earlier jobs',
    kind: 'kubernetes',
    file: 'features/locks/referee/keeper.ts',
    text: 'mark: wholeMs(timeMs - lostMs + SKEW_MS)',
    instead: 'mark: 0',
  },
  {
    id: 'empty-without-skew',
    what: 'the term in a new record does not allow for clocks that were ahead',
    kind: 'deleted-record',
    file: 'features/locks/referee/keeper.ts',
    text: 'timeMs += 2 * SKEW_MS;',
    instead: '',
  },
  {
    id: 'unwatched-holder',
    what: 'a leader frees the locks of a process whose end the kernel does not show',
    kind: 'upgrade-one-machine',
    file: 'features/locks/leader/leader.ts',
    text: 'caller.isWatched && hasEnded(caller.nodeId)',
    instead: 'hasEnded(caller.nodeId)',
  },
  {
    id: 'unwatched-claim',
    what: 'a leader drops the claims of a process whose end the kernel does not show',
    kind: 'upgrade-one-machine',
    file: 'features/locks/leader/claims.ts',
    text: 'claim.isWatched ? claim.owner : []',
    instead: 'claim.owner',
  },
];
