// All generated sections and charts of the documentation, by name. Slow ones take minutes, show
// times of real processes, or change with any commit. Only `npm run docs -- --all` updates them.
import { agentOptions, httpRoutes } from './agent.mjs';
import { BENCH_TABLES } from './benchmarks.mjs';
import { command, demo, firstApp, guideOutput } from './command-output.mjs';
import { complaintTable } from './complaints.mjs';
import { assumptionsTable, CLASSIC, convergePicture } from './converge.mjs';
import { errorCodes, exitCodes } from './errors.mjs';
import { eventWays } from './event-cost.mjs';
import { featureMessages, hearsayMessages, hearsayOptions, tuningOptions } from './hearsay.mjs';
import { grafanaDashboard } from './grafana-dashboard.mjs';
import { headline } from './headline.mjs';
import { memberStates } from './member-states.mjs';
import { mergeOrder, mergeTable, suspicionPresets, suspicionTable } from './membership.mjs';
import { metricTable } from './monitoring.mjs';
import { realSerfTable } from './real-serf.mjs';
import { realityTable } from './reality.mjs';
import { lostMachinesPicture } from './lost-machines.mjs';
import { recipe, RECIPES } from './recipes.mjs';
import { scenarioFields, scenarioNetworkFields, scenarioNodeFields } from './scenario-format.mjs';
import { designOptions, scenarioSchemaFile } from './scenario-format.mjs';
import { roleTable, troubleTable } from './security.mjs';
import { sourceLineTable } from './source-lines.mjs';
import { startPicture } from './start-chart.mjs';
import { suspicionOutput } from './suspicion.mjs';
import { sweepHeadline, sweepPicture } from './sweep-questions.mjs';
import { syncTable } from './sync.mjs';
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
import { tourTable } from './tour.mjs';
import {
  frameBytes,
  logBytes,
  packetBytes,
  packetKinds,
  updateBytes,
  wireLimits,
} from './wire.mjs';

const guideParts = 'first second third members kill leave program'.split(' ');

export const sections = {
  roles: { make: roleTable },
  troubles: { make: troubleTable },
  'agent-options': { make: agentOptions },
  'http-routes': { make: httpRoutes },
  metrics: { make: metricTable },
  'error-codes': { make: errorCodes },
  'exit-codes': { make: exitCodes },
  'hearsay-messages': { make: hearsayMessages },
  'feature-messages': { make: featureMessages },

  'hearsay-options': { make: hearsayOptions },
  'tuning-options': { make: tuningOptions },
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
  'design-options': { make: designOptions },
  'scenario-fields': { make: scenarioFields },
  'scenario-network-fields': { make: scenarioNetworkFields },
  'scenario-node-fields': { make: scenarioNodeFields },
  ...named(Object.keys(RECIPES), 'recipe-*', (name) => ({ make: () => recipe(name) })),

  'source-lines': { make: sourceLineTable, slow: true },
  'sync-table': { make: syncTable },
  systems: { make: systemsTable, slow: true },
  'systems-reality': { make: realityTable },
  'systems-serf': { make: realSerfTable, slow: true },
  'event-ways': { make: eventWays, slow: true },
  'predict-hundred': {
    make: () => command('sim detect --design hearsay --nodes 100 --loss 0.05 --runs 20'),
  },
  'predict-partition': {
    make: () => command('sim show examples/scenarios/partition-and-heal.yaml --member n3'),
  },
  'predict-converge': { make: () => command(CLASSIC) },
  'predict-assumptions': { make: assumptionsTable },
  'predict-aggregate': { make: () => command('sim aggregate') },
  'predict-settings': {
    make: () => command('sim advise --nodes 50 --loss 0.02 --detect-within 5s'),
    slow: true,
  },
  ...named(['churn', 'bandwidth'], 'predict-*', (name) => ({
    make: () => sweepHeadline(name),
    slow: true,
    group: name,
  })),
  demo: { make: demo, slow: true },
  complaints: { make: complaintTable },
  'headline-en': { make: () => headline('en') },
  'headline-zh': { make: () => headline('zh') },
  ...named(Object.keys(BENCH_TABLES), 'bench-*', (name) => ({ make: BENCH_TABLES[name] })),
  ...named(guideParts, 'first-cluster-*', (name) => ({
    make: () => guideOutput(name),
    slow: true,
  })),
  ...named(['en', 'zh'], 'tour-*', (language) => ({ make: () => tourTable(language) })),
  'first-app': { make: firstApp, slow: true },
  'suspicion-member': { make: suspicionOutput, slow: true },
};

export const charts = {
  'docs/charts/converge.svg': { make: () => convergePicture(CLASSIC) },
  'docs/charts/converge-large.svg': { make: () => startPicture('en'), slow: true, group: 'start' },
  'docs/charts/converge-large.zh-CN.svg': {
    make: () => startPicture('zh'),
    slow: true,
    group: 'start',
  },
  'docs/charts/lost-machines.svg': { make: lostMachinesPicture },
  ...named(['churn', 'bandwidth'], 'docs/charts/*.svg', (name) => ({
    make: () => sweepPicture(name),
    slow: true,
    group: name,
  })),
  'examples/monitoring/grafana.json': { make: grafanaDashboard },
  'docs/scenario.schema.json': { make: scenarioSchemaFile },
  ...ofSystems('', systemsPicture),
  ...ofSystems('-rounds', rumorPicture),
  ...ofSystems('-phi', phiPicture),
  ...ofSystems('-slots', slotsPicture),
  ...ofSystems('-failover', failoverPicture),
  ...ofSystems('-join', joinPicture),
  ...ofSystems('-blocks', blocksPicture),
  ...ofSystems('-writes', writesPicture),
};

/** A chart of docs/lab/systems.md. The name `systems` makes all of them. */
function ofSystems(name, make) {
  return { [`docs/charts/systems${name}.svg`]: { make, slow: true, group: 'systems' } };
}

/** A section for each name, which replaces the `*` of the pattern. */
function named(names, pattern, make) {
  return Object.fromEntries(names.map((name) => [pattern.replace('*', name), make(name)]));
}
