/** Bugs in the rules for lost machines and the last survivor. Each has a test. */
import type { Complaint } from './complaints.ts';
import { bugsIn } from './crowds.ts';

const TESTS = 'lost-machines/lost-machines.test.ts';
const SURVIVOR_TESTS = 'mass-failure/last-survivor.long.test.ts';
const SPARED = 'is spared for the rest of a pause, even if its accept queue fills up';
const RETURNS = 'a member that was only cut off returns, and nobody has to refute';

export const LOST_MACHINE_BUGS: readonly Complaint[] = [
  ...bugsIn(
    'lost-machines/machine-checks.ts',
    TESTS,
    [
      'kernel-answer-ignored',
      "check.state = 'paused';",
      '',
      'survives a pause if only one observer reaches it',
    ],
    ['pause-forgotten', "check.state = 'paused';", "check.state = 'stopped';", SPARED],
    [
      'pause-never-ends',
      "check.state !== 'resting')",
      "check.state === 'silent')",
      'can be found lost after it has recovered from a pause',
    ],
    [
      'vote-too-early',
      'leftMs <= ROUNDING_MS',
      'true',
      'is dead for all after lostAfterMs, and no sooner',
    ],
    [
      'one-vote-suffices',
      'others.every((one) => check.hasVoted(one))',
      'true',
      'gets no early verdict if one observer lacks the option or waits longer',
    ],
    [
      'accusers-option-ignored',
      'suspicions.lacksAccusers(suspicion)',
      'false',
      'still needs as many accusers as the option asks for',
    ],
    [
      'indirect-ack-ignored',
      "check.probe?.state === 'acked'",
      'false',
      'is not suspected, and rarely dialled, if no observer reaches it but others do',
    ],
    [
      'checks-restart-each-other',
      "check.state = 'resting';",
      'return void this.#checks.delete(slot);',
      'rests between checks, however many reports arrive',
    ],
  ),
  ...bugsIn('lost-machines/machine-check.ts', TESTS, [
    'gap-between-notices-ignored',
    '<= this.#gapMsMax',
    '< Infinity',
    'is checked again from the start after an observer was paused',
  ]),
  ...bugsIn('list/member-list.ts', TESTS, [
    'blocked-port-counts-as-silence',
    "info.streams === 'yes'",
    'true',
    'survives a pause if its TCP port has always been blocked',
  ]),
  ...bugsIn('lost-machines/observers.ts', TESTS, [
    'lone-observer-decides',
    'wanted < OBSERVERS_MIN',
    'false',
    'gets no early verdict from the only other member',
  ]),
  ...bugsIn(
    'lost-machines/verdict.ts',
    TESTS,
    [
      'verdict-not-forwarded',
      'view.gossipTo(env, receivers,',
      'view.gossipTo(env, [],',
      'needs no verification after a recent refutation',
    ],
    [
      'unfounded-verdict-accepted',
      'suspect.accusers.length === 0',
      'false',
      'does not accept a verdict about a member that nobody has suspected',
    ],
    [
      'stale-verdict-accepted',
      'isSameVersion(suspect.info, info)',
      'true',
      'does not accept a verdict about an earlier incarnation',
    ],
    [
      'verdict-of-suspect-accepted',
      '!view.isSuspected(from)',
      'true',
      'does not accept a verdict from a suspect',
    ],
  ),
  ...bugsIn('lost-machines/lost-machine-detector.ts', TESTS, [
    'one-lost-ping-reported',
    "state === 'asked')",
    'false)',
    'reports a member after two unanswered pings, but not after one',
  ]),
  ...bugsIn('list/member-list.ts', TESTS, [
    'calls-start-no-check',
    'this.silenceReports?.expectReply(env, peer);',
    '{}',
    'is found by its callers, without waiting for a probe',
  ]),
  ...bugsIn('list/member-list.ts', SURVIVOR_TESTS, [
    'presumed-deaths-sent',
    'this.tombstones.isPresumed(slot)',
    'false',
    RETURNS,
  ]),
  ...bugsIn(
    'mass-failure/last-survivor.ts',
    SURVIVOR_TESTS,
    ['presumed-deaths-outrank', 'isPresumed && isAnswer', 'false', RETURNS],
    [
      'presumed-deaths-never-confirmed',
      'tombstones.confirmPresumed();',
      '',
      'a stale list revives nobody, and its owner learns of the deaths',
    ],
    [
      'presumed-deaths-confirmed-by-silence',
      'messagesReceived === messagesSeen',
      'false',
      'a member that is cut off again during its return confirms no deaths',
    ],
    [
      'presumed-deaths-need-udp',
      'if (check.byStream)',
      'if (false)',
      'a member returns even if UDP has been blocked meanwhile',
    ],
    [
      'last-survivor-never-gives-up',
      'this.#giveUp(env);',
      '',
      'the last survivor reports all others as failed',
    ],
  ),
];
