/**
 * Takes over from a leader of release 0.2.0, whose record has locks instead of claims.
 *
 * A voter of that release would misread claims if it were elected. So the winner first drops all
 * other voters, one in each write, and leaves the locks in the record as they are. A node with a
 * referee does the same, and never adds a voter again.
 */
import type { Ledger } from '../ledger.ts';
import { CLOCK_MARGIN, LEASE_MS } from '../limits.ts';
import type { LockRecord, Voter } from '../voters/record.ts';

export function ledgerOfOldRecord({ locks, token, jobs, mark }: LockRecord): Ledger {
  const claims = locks.map(({ holder: owner, name, unheardMs }) => {
    return { owner, name, ms: LEASE_MS * CLOCK_MARGIN - unheardMs, isWatched: false };
  });
  return { token, claims, jobs, mark };
}

/** Drops first a voter that was not in the last majority, because it may be gone. */
export function withoutOldVoter(
  voters: readonly Voter[],
  ownSeat: string,
  quorum: ReadonlySet<string>,
): readonly Voter[] {
  const others = voters.filter(({ seat }) => seat !== ownSeat);
  const gone = others.find(({ seat }) => !quorum.has(seat)) ?? others[0];
  return gone === undefined ? voters : voters.filter((voter) => voter !== gone);
}
