/** `npm run bench`: measures what the documentation claims, beside its targets. */
import { cpus, loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { chaos } from './agent/chaos.ts';
import { stateHealing } from './state/state.ts';
import { detection } from './membership/detect.ts';
import { determinism } from './sim/determinism.ts';
import { events } from './topics/events.ts';
import { eventHealing } from './topics/events-healing.ts';
import { brokers } from './load/brokers.ts';
import { eventScale } from './load/event-scale.ts';
import { LOAD_FLAGS, LOAD_USAGE, loadOptions } from './load/options.ts';
import { soak } from './load/soak.ts';
import { flaps, restarts } from './membership/restarts-and-flaps.ts';
import type { Bench, BenchOptions, Measurement } from './support/measurement.ts';
import { mutationSearch } from './lab/mutations.ts';
import { closedPorts } from './membership/closed-ports.ts';
import { coordination } from './cluster/coordination.ts';
import { locks } from './cluster/locks.ts';
import { nestjs, pm2 } from './cluster/recipes.ts';
import { lockFaults } from './cluster/lock-faults.ts';
import { lockRecovery } from './cluster/lock-recovery.ts';
import { lockIdle } from './cluster/lock-idle.ts';
import { lockGaps } from './cluster/lock-gaps.ts';
import { aggregates, ringWeights } from './cluster/local-reads.ts';
import { services } from './cluster/services.ts';
import { compression } from './live/compression.ts';
import { advice } from './lab/advice.ts';
import { adviceRefusals } from './lab/advice-refusals.ts';
import { growth } from './membership/growth.ts';
import { month } from './membership/month.ts';
import { http } from './agent/http.ts';
import { identities } from './membership/identities.ts';
import { nextCache } from './adapters/next-cache.ts';
import { caches } from './cache/cache.ts';
import { exactLimits } from './adapters/exact-limit.ts';
import { rateLimits } from './adapters/rate-limit.ts';
import { socketIo } from './adapters/socket-io.ts';
import { pages } from './web/pages.ts';
import { queries } from './queries/queries.ts';
import { released } from './released/released.ts';
import { BenchResults } from './results.ts';
import { falseAlarms } from './membership/false-alarms.ts';
import { flagship } from './lab/flagship.ts';
import { reality } from './lab/reality.ts';
import { rumor } from './lab/rumor.ts';
import { scenarioRuns } from './lab/runs.ts';
import { speed } from './sim/speed.ts';
import { starvation } from './membership/starvation.ts';
import { crashes } from './live/crash.ts';
import { importCost } from './live/import-cost.ts';
import { starts } from './live/start.ts';
import { live } from './live/live.ts';
import { liveScale } from './live/live-scale.ts';
import { massCrash } from './membership/mass-crash.ts';
import { scale } from './membership/scale.ts';
import { adaptive } from './membership/adaptive.ts';
import { zones } from './membership/zones.ts';
import { security } from './live/security.ts';
import { joinStorms } from './membership/join-storm.ts';
import { STORMS } from './cluster/storms.ts';
import { sync } from './state/sync.ts';
import { systems } from './systems/systems.ts';
import { testing } from './sim/testing.ts';
import { textbook } from './membership/textbook.ts';
import { tls } from './live/tls.ts';
import { interop } from './systems/interop.ts';
import { values as largeValues } from './state/large-values.ts';

const GROUPS: Readonly<Record<string, Bench>> = {
  textbook,
  detect: detection,
  'mass-crash': massCrash,
  quiet: falseAlarms,
  ports: closedPorts,
  starve: starvation,
  storm: joinStorms,
  scale,
  growth,
  month,
  zones,
  adaptive,
  flapping: flaps,
  'mass-restart': restarts,
  sync,
  values: largeValues,
  queries,
  ...STORMS,
  'lock-gaps': lockGaps,
  data: stateHealing,
  determinism,
  events,
  'events-healing': eventHealing,
  brokers,
  'event-scale': eventScale,
  soak,
  planted: mutationSearch,
  speed,
  released,
  rumor,
  flagship,
  scenarios: scenarioRuns,
  reality,
  advice,
  'advice-refusals': adviceRefusals,
  systems,
  testing,
  live,
  crash: crashes,
  start: starts,
  import: importCost,
  'live-scale': liveScale,
  coordination,
  locks,
  cache: caches,
  services,
  aggregates,
  'ring-weights': ringWeights,
  pm2,
  nestjs,
  'lock-faults': lockFaults,
  'lock-recovery': lockRecovery,
  'lock-idle': lockIdle,
  'socket-io': socketIo,
  'next-cache': nextCache,
  'rate-limit': rateLimits,
  'exact-limit': exactLimits,
  interop,
  security,
  identities,
  tls,
  compression,
  http,
  pages,
  chaos,
};

/** A measurement and its duration. */
interface TimedMeasurement extends Measurement {
  readonly group: string;
  readonly seconds: number;
}

const USAGE = `npm run bench -- [--only NAME[,NAME…]] [--quick] [--json] [--save]
names: ${Object.keys(GROUPS).join(', ')}
The results are written to bench/results.json, which the documentation shows.
--quick does a tenth of the runs and writes nothing: its results are rough
${LOAD_USAGE}`;

interface Command {
  readonly names: readonly string[];
  readonly options: BenchOptions;
  readonly isJson: boolean;
  readonly isSaved: boolean;
}

/** Returns undefined after it has printed the usage. */
function readCommand(): Command | undefined {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: 'string', multiple: true },
        quick: { type: 'boolean', default: false },
        json: { type: 'boolean', default: false },
        save: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
        ...LOAD_FLAGS,
      },
    });
    const names = values.only?.flatMap((text) => text.split(',')) ?? Object.keys(GROUPS);
    const unknown = names.find((name) => !Object.hasOwn(GROUPS, name));
    if (unknown !== undefined) throw new Error(`--only: there is no group ${unknown}`);
    const { quick, json: isJson, save, help } = values;
    const options = { quick, ...loadOptions(values) };
    const isStandard = !quick && !Object.keys(LOAD_FLAGS).some((flag) => flag in values);
    if (!help) return { names, options, isJson, isSaved: isStandard || save };
    process.stdout.write(`${USAGE}\n`);
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n${USAGE}\n`);
    process.exitCode = 2;
  }
  return undefined;
}

async function main({ names, options, isJson, isSaved }: Command): Promise<void> {
  const { quick } = options;
  const machine = machineText();
  const results = new BenchResults();
  if (!isJson) process.stdout.write(`${machine}${quick ? ', QUICK' : ''}\n`);
  const lines: TimedMeasurement[] = [];
  for (const name of names) {
    const measured = await measure(name, options, results, isJson);
    lines.push(...measured);
    if (isSaved) {
      const saved = measured.map(({ group: _group, seconds: _seconds, ...line }) => line);
      results.save(name, machine, saved, secondsOf(measured));
    }
  }
  if (isJson) {
    process.stdout.write(`${JSON.stringify({ machine, quick, lines }, undefined, 2)}\n`);
    return;
  }
  const judged = lines.filter(({ met }) => met !== undefined);
  const missed = judged.filter(({ met }) => met === false);
  process.stdout.write(`\n${judged.length - missed.length} of ${judged.length} targets met\n`);
}

/** Runs one group. Prints each measurement at once, except as JSON. */
async function measure(
  group: string,
  options: BenchOptions,
  results: BenchResults,
  isJson: boolean,
): Promise<TimedMeasurement[]> {
  if (isJson) process.stderr.write(`${group} …\n`);
  else process.stdout.write(`\n${group}\n  ${'measured'.padEnd(MEASURED_COLUMNS)} │ target\n`);
  const lines: TimedMeasurement[] = [];
  let begun = performance.now();
  for await (const line of GROUPS[group]!(options)) {
    const now = performance.now();
    lines.push({ group, ...line, seconds: (now - begun) / 1000 });
    if (!isJson)
      process.stdout.write(lineText(line, results.previous(group, lines.length - 1, line)));
    begun = now;
  }
  if (!isJson) process.stdout.write(`  (took ${secondsOf(lines)} s)\n`);
  return lines;
}

function secondsOf(lines: readonly TimedMeasurement[]): number {
  return Math.round(lines.reduce((sum, { seconds }) => sum + seconds, 0));
}

function lineText(
  { what, on, measured, target, met }: Measurement,
  before: string | undefined,
): string {
  const mark = met === undefined ? ' ' : met ? '✓' : '✗';
  const cells = [measured.padEnd(MEASURED_COLUMNS), target.padEnd(TARGET_COLUMNS), what];
  const was = before === undefined || before === measured ? '' : `, before: ${before}`;
  return `${mark} ${cells.join(' │ ')} [${on}${was}]\n`;
}

/** Wide enough for nearly all cells. */
const MEASURED_COLUMNS = 32;
const TARGET_COLUMNS = 22;

/** Results of live sockets and of speed depend on the machine and its load. */
function machineText(): string {
  const [cpu] = cpus();
  const processors = `${cpus().length} × ${cpu?.model ?? 'unknown'}`;
  const load = loadavg().map((value) => value.toFixed(1));
  return `Node.js ${process.version}, ${processors}, load ${load.join(' ')}`;
}

const command = readCommand();
if (command !== undefined) await main(command);
