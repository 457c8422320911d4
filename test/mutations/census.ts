/** Bugs in the rules of a census. Each has a test. */
import type { Complaint } from './complaints.ts';
import { bugsIn } from './crowds.ts';

const TESTS = 'mass-failure/census.test.ts';
const CLUSTER_TESTS = 'mass-failure/census.long.test.ts';
const QUIET = 'ends all gossip about the absent, and all indirect probes of them';

export const CENSUS_BUGS: readonly Complaint[] = [
  ...bugsIn(
    'mass-failure/census-taker.ts',
    TESTS,
    [
      'crashes-start-a-census',
      'hasOnlyTimeouts(update.accusers)',
      'true',
      'needs eight suspects that have only timed out',
    ],
    [
      'census-replaced-forever',
      'this.#replacements === REPLACEMENTS_MAX',
      'false',
      'that starts a census every second delays the verdict by three seconds',
    ],
    [
      'void-census-forgotten',
      'if (env.now >= this.#distrustUntilMs) census.absentees.markAll();',
      'census.absentees.markAll();',
      'leaves the members to SWIM in the next one, too',
    ],
    [
      'refutation-not-counted',
      "this.#view.roster.status(slot) === 'alive'",
      'false',
      'spares a member whose refutation arrives by gossip',
    ],
  ),
  ...bugsIn(
    'mass-failure/census.ts',
    TESTS,
    ['filter-unconfirmed', 'confirmed >= needed', 'true', 'needs two members with the same filter'],
    [
      'filter-still-changing',
      'this.#quietRounds < QUIET_ROUNDS',
      'false',
      'waits while signs of life keep arriving',
    ],
    [
      'verdict-too-early',
      'this.#elapsedMs >= verdictMs',
      'true',
      'lists the absent as suspect, later as dead, and tells nobody',
    ],
  ),
  ...bugsIn('mass-failure/presence-filter.ts', CLUSTER_TESTS, [
    'filters-not-merged',
    'gained !== 0',
    'false',
    'a second outage gets a census of its own',
  ]),
  ...bugsIn('mass-failure/census-walk.ts', CLUSTER_TESTS, [
    'kernel-not-dialed',
    'isRetry && !this.#hasFound(slot)',
    'false',
    'a paused or starved process is never counted as a lost machine',
  ]),
  ...bugsIn('mass-failure/mass-failure-detector.ts', TESTS, [
    'helpers-asked-about-the-absent',
    "kind !== 'after-close' && this.census.isAbsent(slot)",
    'false',
    QUIET,
  ]),
  ...bugsIn('swim/membership-view.ts', TESTS, [
    'gossip-about-the-absent',
    'this.massFailure.census.isAbsent(slot)',
    'false',
    QUIET,
  ]),
  ...bugsIn('wire/census-codec.ts', TESTS, [
    'old-member-ignored',
    "type === 'ack' && isQuestion(signal)",
    'false',
    'follows an ordinary ack to a call, and withdraws its suspicions',
  ]),
];
