/** `npm run mutations`: checks that each planted bug is caught, and replaces stale recordings. */
import { Command } from 'commander';
import { root } from '../support/ensure-built.ts';
import { COMPLAINTS } from './complaints.ts';
import { CROWD_BUGS } from './crowds.ts';
import { LOST_MACHINE_BUGS } from './lost-machines.ts';
import { CENSUS_BUGS } from './census.ts';
import type { Mutation } from './mutate.ts';
import { MUTATIONS, REGRESSIONS } from './mutations.ts';
import { searchFor, whyStale, type Search } from './searches.ts';
import { TestRunner } from './test-runner.ts';

const PROGRESS_MS = 5000;
const RECORDED = [...MUTATIONS, ...REGRESSIONS];
const TESTED = [...COMPLAINTS, ...CROWD_BUGS, ...LOST_MACHINE_BUGS, ...CENSUS_BUGS];
const BUGS = [...RECORDED, ...TESTED];

const command: Command = new Command('npm run mutations --')
  .argument(
    '[ids...]',
    'bug ids, folders like features/topics/, regressions, complaints, crowds, census or ' +
      'lost-machines (default: all)',
  )
  .option('--check', 'only name the stale recordings')
  .option('--seconds <n>', 'time after which no further run is tried for a bug', Number, 300)
  .parse();
const { check, seconds } = command.opts<{ check?: true; seconds: number }>();
if (!(seconds > 0)) command.error('--seconds: give a number above 0');

const chosen = new Set(command.args.length === 0 ? BUGS : command.args.flatMap(named));
const isChosen = (mutation: Mutation): boolean => chosen.has(mutation);
const unsettled = new Set(chosen);
const stale = new Map<Mutation, Search>();
await forEach(RECORDED.filter(isChosen), async (mutation) => {
  const search = searchFor(root, mutation);
  const why = await whyStale(search);
  if (why === undefined) unsettled.delete(mutation);
  else stale.set(mutation, search);
  return why ?? 'ok';
});
const runner = await TestRunner.open(root);
await forEach(TESTED.filter(isChosen), async (complaint) => {
  const skipReason = await runner.verify(complaint);
  if (skipReason !== undefined) return `skipped: its test ${skipReason}`;
  unsettled.delete(complaint);
  return 'ok';
});
await runner.close();
await forEach(check ? [] : [...stale.keys()], async (mutation) => {
  const text = await findAgain(mutation, stale.get(mutation)!);
  unsettled.delete(mutation);
  return text;
});
console.log(`${chosen.size - unsettled.size} of ${chosen.size} planted bugs were caught.`);
if (unsettled.size > 0) {
  console.log(`These were not: ${Array.from(unsettled, ({ id }) => id).join(' ')}`);
  process.exitCode = 1;
}

function named(word: string): Mutation[] {
  if (word === 'regressions') return [...REGRESSIONS];
  if (word === 'complaints') return [...COMPLAINTS];
  if (word === 'census') return [...CENSUS_BUGS];
  if (word === 'crowds') return [...CROWD_BUGS];
  if (word === 'lost-machines') return [...LOST_MACHINE_BUGS];
  const found = BUGS.filter(
    ({ file, id }) => id === word || (word.includes('/') && file.startsWith(word)),
  );
  return found.length > 0 ? found : command.error(`no planted bug has the id or folder ${word}`);
}

/** Prints the result of a step for each bug. An error ends only the step of that bug. */
async function forEach<Bug extends Mutation>(
  mutations: readonly Bug[],
  step: (mutation: Bug) => Promise<string>,
): Promise<void> {
  for (const [i, mutation] of mutations.entries()) {
    const startMs = Date.now();
    let text: string;
    try {
      text = await step(mutation);
    } catch (error) {
      text = `FAILED: ${(error as Error).message}`;
    }
    const time = ((Date.now() - startMs) / 1000).toFixed(1);
    console.log(`${i + 1}/${mutations.length} ${mutation.id}: ${text} (${time} s)`);
  }
}

/** Records the first candidate that fails only with the bug. @throws Error if there is none */
async function findAgain({ id }: Mutation, search: Search): Promise<string> {
  const endMs = Date.now() + seconds * 1000;
  let [runs, shownMs] = [0, Date.now()];
  const show = (text: string): void => {
    if (Date.now() - shownMs < PROGRESS_MS) return;
    shownMs = Date.now();
    console.log(`  ${id}: ${text}`);
  };
  const passesWithoutBug = async (run: unknown): Promise<boolean> => {
    const violation = await search.withoutBug(run);
    if (violation)
      console.log(`  ${id}: fails without the bug, too: ${JSON.stringify({ violation, run })}`);
    return violation === undefined;
  };
  for (const candidate of search.candidates()) {
    if (Date.now() > endMs) throw new Error(`not found in ${runs} runs: raise --seconds`);
    show(`run ${++runs}`);
    const violation = await search.withBug(candidate);
    if (violation === undefined) continue;
    const run = await search.reduce(candidate, violation, (step) => show(`reducing, step ${step}`));
    if (!search.isReduced(run) || !(await passesWithoutBug(run))) continue;
    await search.record(run);
    return `recorded run ${runs}, ${violation.checker}: ${violation.text}`;
  }
  throw new Error(`not found in ${runs} runs: the search no longer reaches this bug`);
}
