/** What gossip is known for: each claim as an ordinary experiment, with a check of its data. */
import type { Row } from '../../../core/table.ts';
import type { ExperimentName } from '../../experiments/registry.ts';

export interface Stop<F extends string = string> {
  readonly experiment: ExperimentName;
  /** Each value as it is typed after its flag. */
  readonly settings: Readonly<Record<string, string>>;
  readonly runs?: number;
  /** Each figure is the mean of a measure, over the samples that match. */
  readonly figures: Readonly<Record<F, readonly [measure: string, where: Row]>>;
  /** A figure is NaN if no run has a value for it. */
  holds(figures: Readonly<Record<F, number>>): boolean;
}

/** Infers the names of the figures. */
const stop = <F extends string>(declared: Stop<F>): Stop<F> => declared;

export const STOPS = {
  discovery: stop({
    experiment: 'converge',
    settings: { mode: 'push', peers: '2', nodes: '10,100,1000' },
    runs: 5,
    figures: {
      small: ['rounds', { nodes: 10 }],
      medium: ['rounds', { nodes: 100 }],
      large: ['rounds', { nodes: 1000 }],
    },
    // A logarithm takes equal steps. Even with a square root, the second would be 3 times as large.
    holds: ({ small, medium, large }) => medium < large && large - medium < 2 * (medium - small),
  }),
  fanout: stop({
    experiment: 'rumor',
    settings: { fanout: '1,2,4,8' },
    figures: {
      one: ['rounds', { fanout: 1 }],
      two: ['rounds', { fanout: 2 }],
      four: ['rounds', { fanout: 4 }],
      eight: ['rounds', { fanout: 8 }],
    },
    holds: ({ one, two, four, eight }) => ascends(0, four - eight, two - four, one - two),
  }),
  'push-pull': stop({
    experiment: 'exchange',
    settings: {},
    figures: {
      push: ['rounds', { mode: 'push' }],
      pull: ['rounds', { mode: 'pull' }],
      both: ['rounds', { mode: 'push-pull' }],
      pushMessages: ['exchangeMessages', { mode: 'push' }],
      pullMessages: ['exchangeMessages', { mode: 'pull' }],
      bothMessages: ['exchangeMessages', { mode: 'push-pull' }],
    },
    holds: ({ push, pull, both, pushMessages, pullMessages, bothMessages }) =>
      both < Math.min(push, pull) && pushMessages === 1 && pullMessages === 2 && bothMessages === 3,
  }),
  faults: stop({
    experiment: 'rumor',
    settings: { loss: '0,30%', failed: '0,30%' },
    figures: {
      healthy: ['rounds', { loss: 0, failed: 0 }],
      lossy: ['rounds', { loss: 0.3, failed: 0 }],
      failed: ['rounds', { loss: 0, failed: 0.3 }],
      both: ['rounds', { loss: 0.3, failed: 0.3 }],
    },
    holds: ({ healthy, lossy, failed, both }) =>
      [lossy, failed].every((one) => ascends(healthy, one, both, 3 * healthy)),
  }),
  load: stop({
    experiment: 'load',
    settings: {},
    figures: {
      swimSmall: ['bytesPerNodePerSecond', { design: 'hearsay', nodes: 10 }],
      swimLarge: ['bytesPerNodePerSecond', { design: 'hearsay', nodes: 100 }],
      tablesSmall: ['bytesPerNodePerSecond', { design: 'heartbeat', nodes: 10 }],
      tablesLarge: ['bytesPerNodePerSecond', { design: 'heartbeat', nodes: 100 }],
    },
    holds: ({ swimSmall, swimLarge, tablesSmall, tablesLarge }) =>
      ascends(0.8, swimLarge / swimSmall, 1.25) && tablesLarge > 5 * tablesSmall,
  }),
  timeouts: stop({
    experiment: 'detect',
    settings: { nodes: '20', loss: '30%', suspectAfter: '1.5s,2s,5s' },
    runs: 3,
    figures: {
      shortMs: ['allDeadMs', { suspectAfter: 1500 }],
      longMs: ['allDeadMs', { suspectAfter: 5000 }],
      shortAlarms: ['falseSuspicionsPerNodeHour', { suspectAfter: 1500 }],
      longAlarms: ['falseSuspicionsPerNodeHour', { suspectAfter: 5000 }],
    },
    holds: ({ shortMs, longMs, shortAlarms, longAlarms }) =>
      shortMs < longMs && shortAlarms > longAlarms,
  }),
  rumors: stop({
    experiment: 'rumor',
    settings: { stop: 'feedback-counter', k: '2', repair: '0..3' },
    figures: {
      rumorResidue: ['residue', { repair: 0 }],
      repairResidue: ['residue', { repair: 3 }],
      rumorMessages: ['messagesPerNode', { repair: 0 }],
      repairMessages: ['messagesPerNode', { repair: 3 }],
    },
    // All settings use the same seeds, so the repair starts from the very same rumors.
    holds: ({ rumorResidue, repairResidue, rumorMessages, repairMessages }) =>
      rumorResidue > 0 && repairResidue === 0 && rumorMessages < repairMessages,
  }),
  sync: stop({
    experiment: 'sync',
    settings: { strategy: 'rateless,three-way,full', facts: '1000,10000', differences: '10,100' },
    runs: 3,
    figures: {
      small: ['bytes', { strategy: 'rateless', facts: 1000, differences: 10 }],
      large: ['bytes', { strategy: 'rateless', facts: 10_000, differences: 10 }],
      changed: ['bytes', { strategy: 'rateless', facts: 10_000, differences: 100 }],
      threeWay: ['bytes', { strategy: 'three-way', facts: 10_000, differences: 10 }],
      threeWayChanged: ['bytes', { strategy: 'three-way', facts: 10_000, differences: 100 }],
      full: ['bytes', { strategy: 'full', facts: 10_000, differences: 10 }],
    },
    holds: ({ small, large, changed, threeWay, threeWayChanged, full }) =>
      large < 2 * small && changed > 3 * large && 10 * threeWay < full && threeWayChanged < changed,
  }),
  quorum: stop({
    experiment: 'quorum',
    settings: { cutOff: '1' },
    figures: {
      writes: ['done', { when: 'minority', operation: 'map' }],
      locks: ['done', { when: 'minority', operation: 'lock' }],
      locksBefore: ['done', { when: 'before', operation: 'lock' }],
      everywhere: ['everywhere', { when: 'minority', operation: 'map' }],
      afterHealMs: ['afterHealMs', { when: 'minority', operation: 'map' }],
    },
    // If the last node is the leader, its lease lets it grant locks for 2 of the 30 seconds.
    holds: ({ writes, locks, locksBefore, everywhere }) =>
      writes === 100 && everywhere === 100 && locks < locksBefore / 10,
  }),
  zones: stop({
    experiment: 'zones',
    settings: {},
    figures: {
      off: ['bytesBetweenZonesPerSecond', { zones: 'off' }],
      on: ['bytesBetweenZonesPerSecond', { zones: 'on' }],
      firstSyncs: ['firstMinuteSyncs', { zones: 'on' }],
      lastSyncs: ['lastMinuteSyncs', { zones: 'on' }],
    },
    holds: ({ off, on, firstSyncs, lastSyncs }) => 2 * on < off && lastSyncs < firstSyncs,
  }),
  redis: stop({
    experiment: 'redis',
    settings: { failedMasters: '1,2' },
    runs: 5,
    figures: {
      minoritySuspectedMs: ['suspectedMs', { failedMasters: 2 }],
      majorityFailedMs: ['failedMs', { failedMasters: 1 }],
      minorityFailedMs: ['failedMs', { failedMasters: 2 }],
    },
    holds: ({ majorityFailedMs, minoritySuspectedMs, minorityFailedMs }) =>
      majorityFailedMs > 0 && minoritySuspectedMs > 0 && Number.isNaN(minorityFailedMs),
  }),
  fabric: stop({
    experiment: 'fabric',
    settings: {},
    figures: {
      push: ['push', { fanout: 3 }],
      pull: ['pull', { fanout: 3 }],
      missed: ['missed', { fanout: 3 }],
    },
    holds: ({ push, pull, missed }) => ascends(0, pull, push) && missed === 0,
  }),
};

export type StopName = keyof typeof STOPS;
export const STOP_NAMES = Object.keys(STOPS) as readonly StopName[];

function ascends(...values: readonly number[]): boolean {
  return values.slice(1).every((value, i) => values[i]! < value);
}
