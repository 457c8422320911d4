/** Bugs in the rules for mass starts and outages. No checker sees them, so each has a test. */
import type { Complaint } from './complaints.ts';

type Row = readonly [id: string, text: string, instead: string, title: string];

export function bugsIn(file: string, testFile: string, ...rows: Row[]): Complaint[] {
  return rows.map(([id, text, instead, title]) => {
    const test = { file: `src/membership/${testFile}`, title };
    return { id, what: id.replaceAll('-', ' '), file: `membership/${file}`, text, instead, test };
  });
}

const VERDICT_TESTS = 'broadcasts/short-verdicts.test.ts';
const BURST_TESTS = 'dissemination/bursts.test.ts';
const CROWD_TESTS = 'joining/crowd.long.test.ts';

const MINORITY_TESTS = 'mass-failure/minority.long.test.ts';
const RETURNS = 'only a returning minority refutes, and the dead stay dead';

export const CROWD_BUGS: readonly Complaint[] = [
  ...bugsIn('dissemination/push-pull-scheduler.ts', 'dissemination/push-pull.test.ts', [
    'burst-ends-early',
    'const pauseMs = this.#pauseMs(plan, env.now);',
    "const pauseMs = plan.cause === 'burst' ? undefined : this.#pauseMs(plan, env.now);",
    'if too many members join for gossip, push-pulls find them',
  ]),
  ...bugsIn('dissemination/push-pull-scheduler.ts', BURST_TESTS, [
    'suspect-misses-outage',
    'if (this.#plan !== undefined) return;',
    'return;',
    'a refutation is followed by one push-pull',
  ]),
  ...bugsIn('mass-failure/merge.ts', BURST_TESTS, [
    'merge-ignores-real-deaths',
    'return wasCutOff;',
    'return true;',
    'deaths from across a healed partition are briefly ignored, except for crashes',
  ]),
  ...bugsIn('dispatch.ts', BURST_TESTS, [
    'eviction-missed-in-outage',
    'parts.massFailure.takeEndedOutage()',
    'false',
    'a push-pull follows an outage, but not one failure',
  ]),
  ...bugsIn('dispatch.ts', BURST_TESTS, [
    'burst-watchers-not-told',
    'parts.watchedMembers.informWatchers(env);',
    '{}',
    'watchers hear of a change before any other member does',
  ]),
  ...bugsIn(
    'mass-failure/last-survivor.ts',
    MINORITY_TESTS,
    ['minority-unchecked', 'lost.length < deathsMin', 'true', RETURNS],
    ['minority-not-woken', 'this.#wakeGroup(env, from);', '', RETURNS],
    [
      'real-loss-checked-in-full',
      'roster.live < (check.liveMin ?? 0)',
      'false',
      'after a real loss of most members, one that slept through it learns of all deaths',
    ],
  ),
  ...bugsIn(
    'broadcasts/short-verdicts.ts',
    VERDICT_TESTS,
    [
      'verdicts-keep-tags',
      'short.bytes < info.bytes',
      'false',
      'suspicions and deaths are gossiped without tags, and departures with them',
    ],
    [
      'recent-tags-omitted',
      '< SPREAD_MS',
      '< 0',
      'a verdict keeps recent tags, which others may still lack',
    ],
  ),
  ...bugsIn('swim/membership-view.ts', VERDICT_TESTS, [
    'skipped-verdict-not-fetched',
    'this.bursts?.noteBurst(env);',
    '{}',
    'a short verdict about an unknown version starts a push-pull instead of being applied',
  ]),
  ...bugsIn('swim/refutation.ts', BURST_TESTS, [
    'suspect-does-not-catch-up',
    'list.bursts?.noteRefutation(env, status);',
    '',
    'a refutation is followed by one push-pull',
  ]),
  ...bugsIn('swim/prober.ts', BURST_TESTS, [
    'blip-not-repaired',
    "probe.stage !== 'direct'",
    'false',
    'a probe without a direct ack is followed by one push-pull',
  ]),
  ...bugsIn('broadcasts/broadcast-queue.ts', VERDICT_TESTS, [
    'crash-waits-behind-outage',
    'hasOnlyTimeouts(update.accusers)',
    'true',
    'a crash overtakes the suspicions of an outage',
  ]),
  ...bugsIn(
    'mass-failure/ring-walk.ts',
    'mass-failure/ring-walk.test.ts',
    [
      'walk-stops-at-first-ack',
      'config.confirmations + 1',
      '1',
      'the walk passes failed members until four have answered',
    ],
    [
      'walk-probes-unsound-members',
      'roster.isUnsound(slot)',
      'false',
      'unsound members are not probed, because their timeouts are normal',
    ],
    [
      'walk-trusts-old-acks',
      'suspicions.size >= OUTAGE_MIN',
      'false',
      'in an outage, an ack counts for two periods only',
    ],
    [
      'walk-widens-slowly',
      'answered > 0',
      'true',
      'without any reply, all others are pinged within a second, and no helpers are asked',
    ],
  ),
  ...bugsIn(
    'joining/crowd.ts',
    CROWD_TESTS,
    [
      'idle-waves',
      'roster.version !== this.#sentVersion',
      'true',
      'sends another wave when its list has changed',
    ],
    [
      'missed-node-keeps-waiting',
      'now - acceptedAtMs < patienceMs',
      'true',
      'serves the nodes that no wave reaches, a few at a time',
    ],
    [
      'tombstones-prevent-waves',
      'isSudden ? roster.live',
      'false ? roster.live',
      'departed members do not raise the size of a crowd',
    ],
  ),
  ...bugsIn(
    'joining/admission.ts',
    'joining/admission.test.ts',
    [
      'lost-seed-asked-again',
      'this.hasSeed && this.#awaitsAck',
      'false',
      'asks only its contacts after two seconds without a sign of its seed',
    ],
    [
      'busy-seed-abandoned',
      'if (this.isSeed(from))',
      'if (false)',
      'waits longer for a seed that answers pings, and then asks only that seed',
    ],
  ),
  ...bugsIn(
    'joining/wave-tree.ts',
    CROWD_TESTS,
    [
      'silent-child-blocks-subtree',
      'subtree === EMPTY',
      'true',
      'goes around a child that is silent',
    ],
    [
      'leaves-not-served',
      'this.#pushPull.sendDigest(env, info.peer);',
      '{}',
      'sends its leaves a digest, and nothing to nodes that are not members',
    ],
  ),
  ...bugsIn(
    'joining/list-client.ts',
    CROWD_TESTS,
    [
      'other-seeds-wave-ends-join',
      'this.#invitations.get(seed)',
      '[...this.#invitations.values()][0]',
      'sends its entry first, and joins when its seed confirms the wave',
    ],
    [
      'wave-gossiped-again',
      "!== 'offered'",
      "!== 'never'",
      'does not gossip the entries of a later wave',
    ],
  ),
];
