/** Planted bugs in the election of a leader by voters, and its writes. */
import type { Mutation } from '../mutate.ts';

export const ELECTION_MUTATIONS: readonly Mutation[] = [
  {
    id: 'old-record',
    what: 'a candidate ignores a newer record in an answer',
    kind: 'links',
    file: 'features/locks/voters/voters.ts',
    text: "'record' in message &&",
    instead: "'record' in message && message.type !== 'lock-answer' &&",
  },
  {
    id: 'ask-without-record',
    what: 'a node ignores a newer record in a poll',
    kind: 'half-added',
    file: 'features/locks/voters/voters.ts',
    text: "'record' in message &&",
    instead: "'record' in message && message.type !== 'lock-ask' &&",
  },
  {
    id: 'ack-old-term',
    what: 'a voter acknowledges the write of a deposed leader',
    kind: 'leader-returns',
    file: 'features/locks/voters/voters.ts',
    text: 'const { term, seat } = node; const version = isStale ? 0 : write.record.version;',
    instead: 'const [term, seat, version] = [write.term, node.seat, write.record.version];',
  },
  {
    id: 'two-votes',
    what: 'a voter votes twice in a term',
    kind: 'split-vote',
    file: 'features/locks/voters/voters.ts',
    text: '!isStale && node.votedFor === to.nodeId',
    instead: '!isStale',
  },
  {
    id: 'term-without-clock',
    what: 'a new term is only one more than the last',
    kind: 'one-machine',
    file: 'features/locks/node/leadership.ts',
    text: 'Math.max(this.#term + 1, termMin)',
    instead: 'this.#term + 1',
  },
  {
    id: 'term-of-old-answers',
    what: 'a new term is the time at which the poll was answered',
    kind: 'late-refusal',
    file: 'features/locks/voters/election.ts',
    text: 'Math.max(reachedMs, confirmedMs)',
    instead: 'reachedMs',
  },
  {
    id: 'term-without-skew',
    what: 'the term of a founder does not allow for clocks that were ahead',
    kind: 'last-term',
    file: 'features/locks/voters/election.ts',
    text: "'founding', unknownUntilMs);",
    instead: "'founding', presentTime(env, round));",
  },
  {
    id: 'grant-before-commit',
    what: 'a leader replies before a majority has the record',
    kind: 'links',
    file: 'features/locks/voters/council.ts',
    text: 'this.#owed.clear();',
    instead: 'this.#owed.clear(); leaderState?.confirmWrite(env);',
  },
  {
    id: 'many-changes',
    what: 'a write changes several voters',
    kind: 'two-at-once',
    file: 'features/locks/voters/council.ts',
    text: 'return nextVoters(record.voters, this.#followers, leader, now);',
    instead:
      'return [1, 2, 3, 4].reduce((last) => nextVoters(last, this.#followers, leader, now), ' +
      'record.voters);',
  },
  {
    id: 'change-at-once',
    what: 'a leader changes a voter before it has committed a record of its own term',
    kind: 'two-fifths',
    file: 'features/locks/voters/council.ts',
    text: 'this.#startWrite(env); const members =',
    instead:
      'this.#write = { acks: new Set(), owed: [], hasChangedVoters: false, sentMs: env.now ' +
      '}; this.#sendWrite(env, this.#write); const members =',
  },
  {
    id: 'no-wait-out',
    what: 'a new leader frees the locks of holders that it has not heard',
    kind: 'links',
    file: 'features/locks/voters/voters.ts',
    text: 'aged(won.ledger, env.now - won.atMs)',
    instead: 'aged(won.ledger, 1e9)',
  },
];
