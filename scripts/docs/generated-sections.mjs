// All generated sections and charts of the documentation, by name. Slow ones take minutes or show
// times of real processes. Only `npm run docs -- --all` updates them.
import { agentOptions, httpRoutes } from './agent.mjs';
import { benchResults, benchRuns, benchTable, liveComparison } from './benchmarks.mjs';
import { clusterEvents, clusterMembers, joinOptions, sharingMembers } from './cluster.mjs';
import { command, demo, guideOutput } from './command-output.mjs';
import { complaintTable } from './complaints.mjs';
import { convergePicture } from './converge.mjs';
import { errorCodes, exitCodes } from './errors.mjs';
import { eventBytes, eventPicture, eventRates, eventWays } from './event-cost.mjs';
import { eventHealing, healingPicture } from './event-healing.mjs';
import { growthPicture } from './growth.mjs';
import { featureMessages, hearsayMessages, hearsayOptions, hearsayTimers } from './hearsay.mjs';
import { grafanaDashboard } from './grafana-dashboard.mjs';
import { folderTable, hearsayFolderTable, importChart } from './import-graph.mjs';
import { designComparison } from './lab.mjs';
import { memberStates } from './member-states.mjs';
import { mergeOrder, mergeTable, suspicionPresets, suspicionTable } from './membership.mjs';
import { metricTable } from './monitoring.mjs';
import { realityTable } from './reality.mjs';
import { rumorRounds } from './rumor.mjs';
import { scenarioFields, scenarioNetworkFields, scenarioNodeFields } from './scenario-format.mjs';
import { scenarioSchemaFile } from './scenario-format.mjs';
import { checkers, faults, replay } from './simulation.mjs';
import { suspicionOutput } from './suspicion.mjs';
import { syncPicture, syncTable } from './sync.mjs';
import { exploredLeader, io, sharedState, together } from './testing.mjs';
import {
  blocksPicture,
  failoverPicture,
  joinPicture,
  phiPicture,
  rumorPicture,
  slotsPicture,
  writesPicture,
} from './system-questions.mjs';
import { systemsPicture, systemsTable } from './systems.mjs';
import {
  frameBytes,
  logBytes,
  packetBytes,
  packetKinds,
  updateBytes,
  wireLimits,
} from './wire.mjs';

const detect = (options) => command(`sim detect --design hearsay ${options} --runs 20`);
const guideParts = 'first second third members kill all restart leave program'.split(' ');

export const sections = {
  folders: { make: folderTable },
  'join-options': { make: joinOptions },
  'cluster-members': { make: clusterMembers },
  'sharing-members': { make: sharingMembers },
  'cluster-events': { make: clusterEvents },
  help: { make: () => command('--help') },
  'agent-options': { make: agentOptions },
  'http-routes': { make: httpRoutes },
  metrics: { make: metricTable },
  'error-codes': { make: errorCodes },
  'exit-codes': { make: exitCodes },
  'hearsay-messages': { make: hearsayMessages },
  'feature-messages': { make: featureMessages },
  'hearsay-timers': { make: hearsayTimers },
  'hearsay-options': { make: hearsayOptions },
  'hearsay-folders': { make: hearsayFolderTable },
  'member-states': { make: memberStates },
  'merge-order': { make: mergeOrder },
  'merge-table': { make: mergeTable },
  'suspicion-table': { make: suspicionTable },
  'suspicion-presets': { make: suspicionPresets },
  'packet-bytes': { make: packetBytes },
  'frame-bytes': { make: frameBytes },
  'update-bytes': { make: updateBytes },
  'log-bytes': { make: logBytes },
  'packet-kinds': { make: packetKinds },
  'wire-limits': { make: wireLimits },
  faults: { make: faults },
  checkers: { make: checkers },
  replay: { make: replay },
  'scenario-fields': { make: scenarioFields },
  'scenario-network-fields': { make: scenarioNetworkFields },
  'scenario-node-fields': { make: scenarioNodeFields },
  'scenario-run': { make: () => command('sim run examples/scenarios/crash-under-loss.yaml') },
  'explored-leader': { make: exploredLeader },
  io: { make: io },
  'shared-state': { make: sharedState },
  together: { make: together },
  'rumor-rounds': { make: rumorRounds },
  'sync-table': { make: syncTable },
  systems: { make: systemsTable, slow: true },
  'systems-reality': { make: realityTable },
  'event-bytes': { make: eventBytes, slow: true },
  'event-ways': { make: eventWays, slow: true },
  'event-rates': { make: eventRates, slow: true },
  'event-healing': { make: eventHealing, slow: true },
  'predict-crash': { make: () => detect('--nodes 4') },
  'predict-power-off': { make: () => detect('--nodes 4 --power-off') },
  'predict-hundred': { make: () => detect('--nodes 100 --loss 0.05') },
  'predict-partition': {
    make: () => command('sim show examples/scenarios/partition-and-heal.yaml --member n3'),
  },
  'predict-settings': {
    make: () => command('sim advise --nodes 50 --loss 0.02 --detect-within 5s'),
    slow: true,
  },
  'design-comparison': { make: () => designComparison('en'), slow: true },
  'design-comparison-zh': { make: () => designComparison('zh'), slow: true },
  demo: { make: demo, slow: true },
  complaints: { make: complaintTable },
  'live-comparison': { make: () => liveComparison('en') },
  'live-comparison-zh': { make: () => liveComparison('zh') },
  'bench-runs': { make: benchRuns },
  ...named(Object.keys(benchResults()), 'bench', (group) => ({ make: () => benchTable(group) })),
  ...named(guideParts, 'first-cluster', (name) => ({ make: () => guideOutput(name), slow: true })),
  ...named(['member', 'info'], 'suspicion', (name) => ({
    make: () => suspicionOutput(name),
    slow: true,
  })),
};

export const charts = {
  'docs/charts/converge.svg': { make: convergePicture },
  'docs/charts/imports.svg': { make: importChart },
  'examples/monitoring/grafana.json': { make: grafanaDashboard },
  'docs/scenario.schema.json': { make: scenarioSchemaFile },
  'docs/charts/growth.svg': { make: growthPicture },
  'docs/charts/sync-bytes.svg': { make: syncPicture },
  'docs/charts/event-cost.svg': { make: eventPicture, slow: true },
  'docs/charts/event-healing.svg': { make: healingPicture, slow: true },
  ...ofSystems('', systemsPicture),
  ...ofSystems('-rounds', rumorPicture),
  ...ofSystems('-phi', phiPicture),
  ...ofSystems('-slots', slotsPicture),
  ...ofSystems('-failover', failoverPicture),
  ...ofSystems('-join', joinPicture),
  ...ofSystems('-blocks', blocksPicture),
  ...ofSystems('-writes', writesPicture),
};

/** A chart of docs/systems.md. The name `systems` makes all of them. */
function ofSystems(name, make) {
  return { [`docs/charts/systems${name}.svg`]: { make, slow: true, group: 'systems' } };
}

/** `PREFIX-NAME` for each name. */
function named(names, prefix, make) {
  return Object.fromEntries(names.map((name) => [`${prefix}-${name}`, make(name)]));
}
