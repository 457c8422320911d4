import { defineConfig } from 'vitest/config';

/** Tests that open sockets or start processes. */
const liveFolders = [
  'src/{live,adapters,agent,cli,lab/cli,systems/observe,systems/*/live}/**/',
  'test/{live,*/live,adapters,agent,package,released,web}/**/',
];
const live = [...liveFolders.map((folder) => `${folder}*.test.ts`), 'test/examples.test.ts'];
/** Searches, mutations and chaos that take minutes: `npm run test:long`. */
const long = '{src,test,bench}/**/*.long.test.ts';
const longLive = liveFolders.map((folder) => `${folder}*.long.test.ts`);
/** Real programs that start slowly or are hard to install: `npm run test:peers`. */
const peers = 'test/**/*.peers.test.ts';

const common = {
  setupFiles: ['test/support/seed.ts'],
  // Selects English texts.
  env: { LC_ALL: 'C.UTF-8' },
  // A test that needs longer hangs, because a busy machine is slower by a factor of ten at most.
  testTimeout: 180_000,
  hookTimeout: 60_000,
  // Test files share a worker and its loaded modules, which saves half of the time.
  isolate: false,
  maxWorkers: 2,
};
const first = { ...common, sequence: { groupOrder: 0 } };
/** Live tests mostly wait for timers of nodes, which the others would delay. */
const last = {
  ...common,
  maxWorkers: 3,
  sequence: { groupOrder: 1 },
  // A test can lose the port of a stopped node to another test.
  retry: { count: 2, condition: /EADDRINUSE|another process uses/ },
};

export default defineConfig({
  test: {
    projects: [
      {
        test: {
          name: 'pure',
          include: ['{src,test,bench}/**/*.test.ts'],
          exclude: [...live, long],
          ...first,
        },
      },
      { test: { name: 'live', include: live, exclude: [long, peers], ...last } },
      { test: { name: 'long', include: [long], exclude: longLive, ...first } },
      {
        test: {
          name: 'long-live',
          include: longLive,
          ...last,
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          name: 'peers',
          include: [peers],
          ...last,
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
