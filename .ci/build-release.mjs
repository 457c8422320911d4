// Builds the last release ahead of the tests, which would otherwise wait for it, or build it twice.
import { resolve } from 'node:path';
import { build } from 'rolldown';

// Two folders deep, like the module of the tests that finds the root from its own path.
const file = resolve('.cache', 'release', 'build.mjs');
await build({ input: 'test/released/build.ts', platform: 'node', output: { file } });
const { LAST_RELEASE } = await import(file);
LAST_RELEASE.build();
