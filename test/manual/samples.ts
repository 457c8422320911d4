/** Runs the samples of a page of the manual as real processes. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'rolldown/utils';
import { beforeAll, describe, expect, test, type TestContext } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from '../support/ensure-built.ts';
import { oneMachineEnv } from '../support/own-home.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

export interface Sample {
  /** The text of the block. */
  readonly code: string;
  /** The working folder of its processes. */
  readonly folder: string;
  /** Starts one more process. All processes of a test form one cluster, and end with the test. */
  start(options?: StartOptions): AppProcess;
}

interface StartOptions {
  /** Code that runs first, such as functions that the sample calls and does not show. */
  readonly before?: string;
  readonly after?: string;
  /** Code in place of the sample, for the process at the other end. */
  readonly code?: string;
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** A test of what a sample claims, or the path of another test that reads the page and runs it. */
type Check = ((sample: Sample, context: TestContext) => Promise<void>) | string;

/** Comes before a sample that uses `cluster` and does not create it. */
const JOIN = `const cluster = await (await import('hearsay')).joinCluster();
process.once('SIGTERM', () => cluster.leave().then(() => process.exit()));`;

/** Returns the blocks of JavaScript and TypeScript. `page` is a path from the root. */
export function samplesOf(page: string): string[] {
  return readFileSync(join(root, page), 'utf8').match(/(?<=```[jt]s\n).*?(?=```)/gs) ?? [];
}

/** Returns the one sample of the page that contains `text`. */
export function sampleWith(page: string, text: string): string {
  const found = samplesOf(page).filter((code) => code.includes(text));
  if (found.length !== 1) throw new Error(`${found.length} samples of ${page} contain ${text}`);
  return found[0]!;
}

/** Returns a sample as JavaScript. */
export function withoutTypes(sample: string): string {
  const { code, errors } = transformSync('sample.mts', sample, { target: 'node26' });
  expect(errors).toEqual([]);
  return code;
}

/** Defines the tests of a page. The key of a check is a text that only its sample contains. */
export function describePage(page: string, checks: Record<string, Check>): void {
  describe(`the page ${page}`, () => {
    const homes = temporaryFolder();
    beforeAll(ensureBuilt, BUILD_MS_MAX);

    test('each sample has a check', () => {
      const checked = Object.keys(checks).map((text) => sampleWith(page, text));
      expect(samplesOf(page).filter((code) => !checked.includes(code))).toEqual([]);
    });

    for (const [text, check] of Object.entries(checks)) {
      test(`the sample with ${text}`, async (context) => {
        if (typeof check === 'string') expect(readFileSync(check, 'utf8')).toContain(page);
        else await check(runnable(sampleWith(page, text), homes, context), context);
      });
    }
  });
}

function runnable(printed: string, homes: string, { onTestFinished }: TestContext): Sample {
  const id = randomUUID().slice(0, 8);
  // A program inside the checkout can import `hearsay` and the development dependencies.
  const [folder, home] = [join(root, '.cache', 'manual', id), join(homes, id)];
  for (const path of [folder, home]) mkdirSync(path, { recursive: true });
  const apps: AppProcess[] = [];
  onTestFinished(async () => {
    await Promise.all(apps.map(async (app) => app.kill()));
    rmSync(folder, { recursive: true, force: true });
  });
  return {
    code: printed,
    folder,
    start({ before = '', code = printed, after = '', args = [], env = {} } = {}) {
      const text = [before, code, after].join('\n');
      const needsCluster = /\bcluster\b/.test(text) && !/\b(join|share)Cluster\b/.test(text);
      const file = join(folder, `${apps.length}.mjs`);
      writeFileSync(file, withoutTypes(`${needsCluster ? JOIN : ''}\n${text}`));
      const options = { cwd: folder, env: { ...oneMachineEnv(home), ...env } };
      apps.push(new AppProcess([file, ...args], options));
      return apps.at(-1)!;
    },
  };
}
