// `node slowest.mjs report.json …`: prints the test files of vitest JSON reports that took longest,
// and those of `npm test` that are over their budget. Machines are noisy, so that is no failure.
import { readFileSync } from 'node:fs';
import { basename, relative } from 'node:path';

const FILES_MAX = 30;
/** The name of the report of `npm test`. */
const QUICK = 'test';
/** A quick file should take a second on a quiet machine. CI runs the static checks beside it. */
const QUICK_SECONDS_MAX = 4;

const files = process.argv
  .slice(2)
  .flatMap((path) =>
    JSON.parse(readFileSync(path, 'utf8')).testResults.map(({ name, startTime, endTime }) => ({
      report: basename(path, '.json'),
      name: relative('.', name),
      seconds: Math.round((endTime - startTime) / 1000),
    })),
  )
  .toSorted((a, b) => b.seconds - a.seconds);
const print = ({ name, report, seconds }) =>
  console.log(`${String(seconds).padStart(6)} s  ${report}: ${name}`);

files.slice(0, FILES_MAX).forEach(print);
const slow = files.filter(({ report, seconds }) => report === QUICK && seconds > QUICK_SECONDS_MAX);
const advice = slow.length > 0 ? 'Speed them up, or move their slow tests to *.long.test.ts:' : '';
console.log(`Quick test files over ${QUICK_SECONDS_MAX} s: ${slow.length}. ${advice}`.trimEnd());
slow.forEach(print);
