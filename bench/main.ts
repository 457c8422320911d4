/** `npm run bench`: measures what the documentation claims, beside its targets. */
import { inspect, parseArgs } from 'node:util';
import { CHECKS, PUBLISHED } from './groups.ts';
import { LOAD_FLAGS, LOAD_USAGE, loadOptions } from './load/options.ts';
import { busyCores, machineText } from './support/machine.ts';
import type { BenchOptions, Measurement } from './support/measurement.ts';
import { BenchResults } from './results.ts';

const GROUPS = { ...PUBLISHED, ...CHECKS };

/** A measurement and its duration. */
interface TimedMeasurement extends Measurement {
  readonly group: string;
  readonly seconds: number;
}

const USAGE = `npm run bench -- [--only NAME[,NAME…]] [--quick] [--json] [--save]
By default, measures the manual's figures and saves them in bench/results.json:
  ${Object.keys(PUBLISHED).join(', ')}
These groups only run with --only, and their results aren't saved:
  ${Object.keys(CHECKS).join(', ')}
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
    const names = values.only?.flatMap((text) => text.split(',')) ?? Object.keys(PUBLISHED);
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
    try {
      const otherLoad = await busyCores();
      const measured = await measure(name, options, results, isJson);
      lines.push(...measured);
      const saved = measured.map(({ group: _group, seconds: _seconds, ...line }) => line);
      const run = { machine, otherLoad, seconds: secondsOf(measured), lines: saved };
      if (isSaved && name in PUBLISHED) results.save(name, run);
    } catch (error) {
      // One missing program shouldn't cost the results of all later groups.
      process.stderr.write(`${name} failed: ${inspect(error)}\n`);
      process.exitCode = 1;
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

const command = readCommand();
if (command !== undefined) await main(command);
