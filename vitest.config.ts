import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { QuietReporter } from './test/support/quiet-reporter.ts';

const all = '{src,test,bench}/**/*.test.ts';
/** Start of the paths of tests that open sockets or start processes. */
const LIVE = [
  'src/{live,adapters,agent,cli,lab/cli,systems/observe,systems/*/live}/**/*',
  'test/{live,*/live,adapters,agent,manual,package,released,support,web}/**/*',
  'test/{examples,new-feature}',
];
const live = LIVE.map((start) => `${start}.test.ts`);
/** Slow tests: `npm run test:long`. */
const long = '{src,test,bench}/**/*.long.test.ts';
const longLive = LIVE.map((start) => `${start}.long.test.ts`);
/** Slow tests whose many processes need the whole machine. */
const longAlone = [
  'test/{agent/chaos,topics/live}/**/*.long.test.ts',
  'test/{membership/live/leaving,calls/live/restart}.long.test.ts',
  'test/released/{counting,full-rate,locks}.long.test.ts',
];
/** Slow tests whose processes only compute, so that they can wait for the CPU. */
const batch = [
  'test/adapters/rate-limit-redis.long.test.ts',
  'test/lab/live/{application,calls,counters,joins,subjects,sweep-parts}.long.test.ts',
  'src/lab/cli/commands/{converge,search}.long.test.ts',
];
/** Slow tests in network namespaces, and recipes. They mostly wait, so many of them run at once. */
const kernel = 'test/{kernel,recipes}/*.long.test.ts';
/** The site, and other toolchains, runtimes, platforms and frameworks: `npm run test:full`. */
const full = '{src,test,bench}/**/*.full.test.ts';
/** Real programs that start slowly or are hard to install: `npm run test:peers`. */
const peers = 'test/systems/live/*.peers.test.ts';

/** Simulations make many short-lived objects. More room for them saves a seventh of the time. */
const HEAP_FLAGS = ['--min-semi-space-size=64', '--max-semi-space-size=64'];

const common = {
  setupFiles: ['seed', 'exit-code', 'warnings', 'equal-bytes'].map(
    (name) => `test/support/${name}.ts`,
  ),
  // Selects English texts, and keeps the folders of discovery out of the user's home.
  env: { LC_ALL: 'C.UTF-8', HEARSAY_HOME: join(tmpdir(), `hearsay-tests-${process.getuid?.()}`) },
  // A test that needs longer hangs, because a busy machine is slower by a factor of ten at most.
  testTimeout: 180_000,
  hookTimeout: 60_000,
  // The default is one probe interval, which many conditions need by themselves.
  expect: { poll: { timeout: 10_000 } },
  // Test files share a worker and its loaded modules, which saves half of the time.
  isolate: false,
  // Node.js loads the sources itself, which starts and runs faster than Vite's transformed code.
  experimental: { viteModuleRunner: false, nodeLoader: false },
};
const first = {
  ...common,
  maxWorkers: 2,
  sequence: { groupOrder: 0 },
  // Quick tests end before V8's slowest compiler pays off.
  execArgv: [...HEAP_FLAGS, '--no-turbofan'],
};
/** CI gives long simulations only the CPU time that other tests leave. */
const patient = { ...first, execArgv: HEAP_FLAGS, testTimeout: 1_200_000 };
/** Live tests mostly wait for timers of nodes, which the others would delay. */
const second = {
  ...common,
  maxWorkers: 4,
  sequence: { groupOrder: 1 },
  // A test can lose the port of a stopped node to another test.
  retry: { count: 2, condition: /EADDRINUSE|another process (uses|is using)/ },
};
const built = { ...second, globalSetup: 'test/support/build-first.ts' };
/** Slow live tests start more processes, such as Chromium. */
const third = { ...built, maxWorkers: 3, sequence: { groupOrder: 2 } };
const last = { ...built, maxWorkers: 1, sequence: { groupOrder: 3 } };

const projects = [
  { name: 'pure', include: [all], exclude: [...live, long, full], ...first },
  { name: 'live', include: live, exclude: [long, full, peers], ...second },
  { name: 'long', include: [long], exclude: [...longLive, kernel], ...patient },
  { name: 'long-live', include: longLive, exclude: [...longAlone, ...batch], ...third },
  { name: 'long-batch', include: batch, ...last, testTimeout: patient.testTimeout },
  { name: 'long-alone', include: longAlone, ...last },
  { name: 'long-kernel', include: [kernel], ...third, sequence: { groupOrder: 4 } },
  { name: 'full', include: [full], ...last },
  { name: 'peers', include: [peers], ...last },
];

export default defineConfig({
  test: {
    reporters: [new QuietReporter()],
    projects: projects.map((test) => ({ test })),
  },
});
