import { join } from 'node:path';
import { Option, type Command } from 'commander';
import { CALLS } from '../../verify/application/calls/call-scenario.ts';
import { COUNTERS } from '../../verify/application/counters/counter-scenario.ts';
import { JOINS } from '../../verify/application/joins/join-scenario.ts';
import { PROGRAM_SEARCHES } from '../../verify/application/program-searches.ts';
import { shrinkApplication } from '../../verify/application/run-application.ts';
import { FAULT_SETS, type FaultSet } from '../../verify/search/random-scenario.ts';
import { SearchCoverage } from '../../verify/search/search-coverage.ts';
import { firstViolation, searchSeed, type SeedResult } from '../../verify/search/search.ts';
import { shrink } from '../../verify/search/shrink.ts';
import { SUBJECT_NAMES } from '../../verify/search/search-targets.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError, integerBetween, parseSeconds } from '../../../cli/flags.ts';
import { searchReport, violationText } from '../reports/search-text.ts';
import { BUILD } from '../../../live/version.ts';
import { designOption, nodesOption } from '../options/flags.ts';
import { Progress } from '../progress/progress.ts';
import { addOutputFlags, checkOutputFlags, printText } from '../runner/result-files.ts';
import { answerEach, type Answer } from '../scenario/answer-each.ts';
import { systemTitle } from '../../designs/system-names.ts';
import { ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { splitList } from '../../../core/setting-text.ts';
import { FAULT_NAMES, readFaults } from '../../own/fault-episodes.ts';
import { SEARCH_DEFAULTS } from '../../own/own-search.ts';
import { searchFile } from '../search/search-file.ts';
import { saveFinding, shrinkOptions } from '../search/search-findings.ts';
import type { SavedFinding, SearchFlags, SearchResult } from '../search/search-findings.ts';

const SETS: readonly unknown[] = [...FAULT_SETS, ...PROGRAM_SEARCHES.keys()];
/** One run has dozens of joins, reads or calls, so the number of seeds would hide how many fail. */
const COUNTED = new Set<unknown>([JOINS, COUNTERS, CALLS]);
const SEEDS_MAX = 10_000_000;
/** Larger clusters are slow and have shown no other bugs. */
const NODES_MAX = 1_000;

const HELP = `
Each seed generates a cluster and a few minutes of faults: crashes, pauses,
partitions, clock skew and name conflicts. The checkers then look for violated
guarantees. A failing scenario is shrunk and saved for
"hearsay sim replay FILE". Exits with code 1 if there was a violation.

Examples:
  hearsay sim search --seeds 2000
  hearsay sim search --from 194 --seeds 1 --json
  hearsay sim search --faults half-broken --seeds 1000
  hearsay sim search --faults bursts --seeds 200
  hearsay sim search --faults outages --seeds 200
  hearsay sim search --faults application --seeds 2000
  hearsay sim search --faults joins --seeds 200
  hearsay sim search --faults counters --seeds 200
  hearsay sim search --faults calls --seeds 200
  hearsay sim search --design heartbeat --nodes 5
  hearsay sim search --design ./agent.mjs`;

export function registerSearch(sim: Command): void {
  const command = addOutputFlags(sim.command('search'))
    .description('look for bugs: run random scenarios and check the guarantees')
    .option(
      '--runs, --seeds <n>',
      'number of scenarios',
      integerBetween(1, SEEDS_MAX),
      SEARCH_DEFAULTS.seeds,
    )
    .option(
      '--seed, --from <s>',
      'first seed',
      integerBetween(0, Number.MAX_SAFE_INTEGER - SEEDS_MAX),
      1,
    )
    .addOption(nodesOption('cluster sizes (default: random, 2 to 40)', 2, NODES_MAX))
    .addOption(designOption('protocol to test', SUBJECT_NAMES, true).default('hearsay'))
    .addOption(
      new Option(
        '--faults <set>',
        'half-broken: faults hit only a minority; cache: short cache-only runs; ' +
          'bursts: many simultaneous changes in a cluster of 36 to 170; ' +
          'outages: many members lost at once, and further faults; ' +
          'aged: a cluster that remembers thousands of departed members; ' +
          'application: deploys of a program that uses discovery; ' +
          'joins: faults during a mass start; ' +
          'counters: map writes under locks, singletons and jobs; ' +
          'calls: service calls and streams under overloads, deploys and faults. ' +
          `For your own protocol, pass none or any of: ${FAULT_NAMES.join(', ')}`,
      ).default('all'),
    )
    .option(
      '--shrink-runs <n>',
      'maximum number of runs spent shrinking a scenario',
      integerBetween(0, 1_000_000),
      400,
    )
    .option('--first', 'stop after the first violation (implied by --design FILE)')
    .option('--out <dir>', 'directory for recorded scenarios', '.')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action((flags: SearchFlags) => searchEach(command, flags));
  const settle = new Option('--settle <time>', 'time between the last fault and the final checks');
  addOwnDesign(
    command,
    settle.argParser(parseSeconds).default(SEARCH_DEFAULTS.settleMs / 1000, '120s'),
    new Option('--strict', 'treat warnings as failures'),
  );
}

async function searchEach(
  command: Command,
  { out: _folder, ...files }: SearchFlags,
): Promise<void> {
  checkOutputFlags(command, files);
  const set = String(files.faults);
  if (PROGRAM_SEARCHES.has(set) && files.design !== 'hearsay') {
    exitWithUsageError(command, '--design', `must be hearsay with --faults ${set}`);
  }
  const faults = faultsOf(command, set);
  const hasSizes = (command.opts<{ nodes?: number[] }>().nodes?.length ?? 0) > 1;
  return answerEach(command, ['nodes'], (flags: SearchFlags) => {
    // A recording is named by its seed, and each size uses the same seeds.
    const out = hasSizes ? join(flags.out, `nodes-${flags.nodes}`) : flags.out;
    return () => answer(command, { ...flags, out, faults });
  });
}

function faultsOf(command: Command, text: string): SearchFlags['faults'] {
  if (ownDesign() && text !== 'all') return readFaults(text === 'none' ? [] : splitList(text));
  if (SETS.includes(text)) return text;
  return exitWithUsageError(command, '--faults', `choose from ${SETS.join(', ')}`);
}

async function answer(command: Command, flags: SearchFlags): Promise<Answer> {
  const { design, from } = flags;
  const [own, startMs] = [ownDesign(), Date.now()];
  const progress = new Progress(flags.lang, flags.seeds, 'seeds');
  const result = own
    ? await searchFile(command, own, flags, progress)
    : await search(command, flags, progress);
  progress.clear();
  const { details, found, seeds, verdict } = result;
  const seconds = (Date.now() - startMs) / 1000;
  const coverage = COUNTED.has(flags.faults)
    ? result.coverage.listCounts()
    : result.coverage.list();
  const rows = coverage.map(({ kind, name, ...counts }) => ({ kind, reached: name, ...counts }));
  const bars = coverage
    .filter(({ kind }) => kind === 'fault')
    .map((one) => ({ row: one.name, value: one.seeds }));
  const run = { subject: systemTitle(design), from, seeds, seconds, violations: found.length };
  const report = searchReport({ ...run, rows, bars }, flags.lang);
  if (found.length > 0) process.exitCode = ExitCode.Failed;
  const json = { design, from, seeds, seconds, found, coverage, ...details };
  const text = verdict === undefined ? report.table : `${report.summary}\n${verdict}`;
  return { json, text, rows, report: () => report };
}

async function search(
  command: Command,
  flags: SearchFlags,
  progress: Progress,
): Promise<SearchResult> {
  const { from, seeds } = flags;
  const coverage = new SearchCoverage();
  const found: SavedFinding[] = [];
  let end = from;
  while (end < from + seeds && !(flags.first === true && found.length > 0)) {
    const result = await runSeed(end++, flags);
    coverage.add(result);
    if (result.violation !== undefined) {
      found.push(await saveViolation(command, flags, result, progress));
    }
    progress.step(found.length > 0 ? progress.texts.violations(found.length) : '');
  }
  return { found, coverage, seeds: end - from };
}

async function runSeed(seed: number, { design, faults, nodes }: SearchFlags): Promise<SeedResult> {
  const options = { seed, build: BUILD, ...(nodes !== undefined && { nodes }) };
  const programs = PROGRAM_SEARCHES.get(String(faults));
  if (!programs) return searchSeed({ ...options, design, faults: faults as FaultSet });
  const scenario = programs.scenario(options);
  const outcome = await programs.run(scenario);
  return { seed, scenario, outcome, violation: firstViolation(outcome) };
}

/** Reduces the scenario, writes it to a file, and prints the violation. */
async function saveViolation(
  command: Command,
  flags: SearchFlags,
  result: SeedResult,
  progress: Progress,
): Promise<SavedFinding> {
  const { seed, scenario, violation } = result;
  const [{ checker }, options] = [violation!, shrinkOptions(flags, seed, progress)];
  const programs = PROGRAM_SEARCHES.get(scenario.design);
  const shrunk = programs
    ? await shrinkApplication(scenario, checker, options, programs.run)
    : shrink(scenario, checker, options);
  const saved = saveFinding(command, flags, shrunk);
  progress.clear();
  printText(flags, violationText(seed, shrunk, saved.file, flags.lang));
  return saved;
}
