/** The benchmark groups by name. */
import { exactLimits } from './adapters/exact-limit.ts';
import { application, largerApplication } from './application/application.ts';
import { rest } from './application/rest.ts';
import { caches } from './cache/cache.ts';
import { calls } from './calls/calls.ts';
import { lockFaults } from './cluster/lock-faults.ts';
import { lockRecovery } from './cluster/lock-recovery.ts';
import { locks } from './cluster/locks.ts';
import { STORMS } from './cluster/storms.ts';
import { crowdCosts } from './crowd/crowd.ts';
import { cpuModel } from './fleet/cpu-model.ts';
import { fleetEvents } from './fleet/events.ts';
import { fleet, packedFleet, packedFleet1000, packedFleet400 } from './fleet/fleet.ts';
import { lostMachinesReal } from './fleet/lost-machines.ts';
import { overloads } from './fleet/overloads.ts';
import { flagship } from './lab/flagship.ts';
import { reality } from './lab/reality.ts';
import { crashes } from './live/crash.ts';
import { importCost } from './live/import-cost.ts';
import { live } from './live/live.ts';
import { brokers } from './load/brokers.ts';
import { soak } from './load/soak.ts';
import { aged } from './membership/aged.ts';
import { bursts } from './membership/bursts.ts';
import { busy } from './membership/busy.ts';
import { closedPorts } from './membership/closed-ports.ts';
import { detection } from './membership/detect.ts';
import { falseAlarms } from './membership/false-alarms.ts';
import { growth } from './membership/growth.ts';
import { identities } from './membership/identities.ts';
import { joinCosts, joins } from './membership/joins.ts';
import { lostMachines } from './membership/lost-machines.ts';
import { outages } from './membership/outages.ts';
import { restarts } from './membership/mass-restart.ts';
import { scale } from './membership/scale.ts';
import { starvation } from './membership/starvation.ts';
import { queries } from './queries/queries.ts';
import { released } from './released/released.ts';
import { agents } from './services/agents.ts';
import { callReports } from './services/call-reports.ts';
import { offers } from './services/offers.ts';
import { haproxy, nginx } from './services/proxies.ts';
import { speed } from './sim/speed.ts';
import { stateHealing } from './state/state.ts';
import { streams } from './streams/streams.ts';
import type { Bench } from './support/measurement.ts';
import { systems } from './systems/systems.ts';
import { eventHealing } from './topics/events-healing.ts';
import { workQueue } from './work-queue/work-queue.ts';
import { workers } from './workers/workers.ts';

type Groups = Readonly<Record<string, Bench>>;

/** The figures in the manual. Together, they should take no more than two hours. */
export const PUBLISHED: Groups = {
  // Real processes, which need a quiet machine.
  fleet,
  'fleet-packed': packedFleet,
  'fleet-packed-400': packedFleet400,
  'fleet-packed-1000': packedFleet1000,
  application,
  'application-12': largerApplication,
  rest,
  import: importCost,
  brokers,
  'work-queue': workQueue,
  streams,
  workers,
  cache: caches,
  locks,
  'exact-limit': exactLimits,
  identities,
  'lock-recovery': lockRecovery,
  haproxy,
  nginx,
  // Simulations, whose results are the same on every machine.
  detect: detection,
  'lost-machines': lostMachines,
  quiet: falseAlarms,
  starve: starvation,
  bursts,
  outages,
  joins,
  overloads,
  growth,
  offers,
  agents,
  queries,
};

/** These check a guarantee or look for a regression. Their results are only printed. */
export const CHECKS: Groups = {
  scale,
  busy,
  'join-costs': joinCosts,
  aged,
  ports: closedPorts,
  'mass-restart': restarts,
  ...STORMS,
  data: stateHealing,
  'events-healing': eventHealing,
  'lock-faults': lockFaults,
  calls,
  'call-reports': callReports,
  crash: crashes,
  live,
  crowd: crowdCosts,
  'cpu-model': cpuModel,
  'fleet-events': fleetEvents,
  'lost-machines-real': lostMachinesReal,
  soak,
  released,
  speed,
  flagship,
  reality,
  systems,
};
