/** Runs single tests with a planted bug. It patches the source as vitest loads it, not on disk. */
import { createVitest, type TestResult, type TestUserConfig, type Vitest } from 'vitest/node';
import config from '../../vitest.config.ts';
import type { Complaint } from './complaints.ts';
import { escaped, replaced } from './mutate.ts';

/** Ends a test that hangs with its bug before the long test that runs it times out. */
const TEST_TIMEOUT_MS = 60_000;

/** All runs share one vitest instance, which transforms each unchanged file only once. */
export class TestRunner {
  #vitest!: Vitest;
  #planted: Complaint | undefined;

  static async open(root: string): Promise<TestRunner> {
    process.env['NODE_ENV'] ??= 'test'; // The vitest command does the same.
    const runner = new TestRunner();
    const transform = (code: string, path: string): string | undefined => {
      const bug = runner.#planted;
      return bug && path === runner.#sourceOf(bug) ? replaced(code, bug) : undefined;
    };
    runner.#vitest = await createVitest(
      'test',
      { ...liveOptions(), root, config: false, watch: false, reporters: [{}] },
      { plugins: [{ name: 'plant-bug', enforce: 'pre', transform }] },
    );
    await runner.#vitest.standalone();
    return runner;
  }

  /**
   * Checks that the test passes without the bug and fails with it. Call it for one bug at a time.
   *
   * @returns the reason if the test was skipped on this machine
   * @throws Error if the check fails
   */
  async verify(bug: Complaint): Promise<string | undefined> {
    const clean = await this.#run(bug.test);
    if (clean.state === 'skipped' && clean.note !== undefined) return clean.note;
    if (clean.state !== 'passed') {
      const why = clean.errors?.[0]?.message ?? clean.state;
      throw new Error(`its test fails without the bug: ${why}`);
    }
    this.#planted = bug;
    this.#vitest.invalidateFile(this.#sourceOf(bug));
    try {
      const planted = await this.#run(bug.test);
      if (planted.state !== 'failed') throw new Error('its test no longer catches the bug');
      return undefined;
    } finally {
      this.#planted = undefined;
      this.#vitest.invalidateFile(this.#sourceOf(bug));
    }
  }

  async close(): Promise<void> {
    await this.#vitest.close();
  }

  async #run({ file, title }: Complaint['test']): Promise<TestResult> {
    const testNamePattern = new RegExp(`${escaped(title)}$`);
    const path = this.#pathOf(file);
    const project = this.#vitest.getRootProject();
    const specification = project.createSpecification(path, { testNamePattern });
    const { exitCode } = process;
    const { testModules } = await this.#vitest.runTestSpecifications([specification]);
    process.exitCode = exitCode; // vitest sets it when a test fails.
    const module = testModules.find(({ moduleId }) => moduleId === path);
    const test = [...(module?.children.allTests() ?? [])].find(({ name }) => name === title);
    // A file that fails to load proves nothing.
    if (test === undefined)
      throw new Error(`its test did not run: ${module?.errors()[0]?.message ?? title}`);
    return test.result();
  }

  #sourceOf({ file }: Complaint): string {
    return this.#pathOf(`src/${file}`);
  }

  /** Vite uses forward slashes on all platforms. */
  #pathOf(file: string): string {
    return `${this.#vitest.config.root}/${file}`;
  }
}

/** The options of the `live` project, which suit tests with and without sockets. */
function liveOptions(): TestUserConfig {
  const projects = config.test?.projects as { test: TestUserConfig }[];
  return {
    ...projects.find(({ test }) => test.name === 'live')?.test,
    testTimeout: TEST_TIMEOUT_MS,
    // Vite plants the bugs.
    experimental: { viteModuleRunner: true },
    // Nothing from a run with a planted bug may remain in a worker or a cache.
    isolate: true,
    cache: false,
    fsModuleCache: false,
  };
}
