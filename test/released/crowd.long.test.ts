/** A mass start on real sockets, in which half of the processes run the last release. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { root } from '../support/ensure-built.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const [CROWD, KEYS] = [60, 20];
const COMMON = { secret: drawSecret(), bind: '127.0.0.1:0', joinTimeoutMs: 60_000 };
const SEED = `
  const [library, options, killAt] = process.argv.slice(1);
  const cluster = await (await import(library)).joinCluster(JSON.parse(options));
  for (let i = 0; i < ${KEYS}; i++) await cluster.map.set('key' + i, i);
  cluster.on('member-joined', () => {
    if (cluster.members.size > Number(killAt)) process.kill(process.pid, 'SIGKILL');
  });
  console.log(cluster.self.address);`;

requireRelease();

/** Starts a process that has the map, and dies once it lists more than `killAt` members. */
async function startSeed(folder: string, killAt: number) {
  const library = pathToFileURL(join(folder, 'dist/bundle/entries/hearsay.js')).href;
  const args = [library, JSON.stringify({ ...COMMON, name: 'seed' }), String(killAt)];
  const child = spawn(process.execPath, ['--input-type=module', '-e', SEED, ...args]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const [line] = await once(child.stdout, 'data');
  return { address: String(line).trim(), exited: once(child, 'exit') };
}

async function joinThrough(seed: string, name: string, start = joinCluster) {
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const cluster = await start({ ...COMMON, name, seeds: [seed], logger });
  onTestFinished(async () => cluster.leave());
  const dataWarnings = warnings.filter((text) => text.includes('state and map'));
  return { cluster, got: { keys: cluster.map.size, dataWarnings } };
}

const COMPLETE = { keys: KEYS, dataWarnings: [] };

test.for(['new', 'old'])(
  'a half-upgraded crowd joins through a seed that is %s',
  async (version) => {
    const { address } = await startSeed(version === 'old' ? LAST_RELEASE.build() : root, Infinity);
    const starts = [joinCluster, LAST_RELEASE.library().joinCluster];
    const crowd = await Promise.all(
      Array.from({ length: CROWD }, async (_, i) => joinThrough(address, `n${i}`, starts[i % 2])),
    );
    for (const { cluster, got } of crowd) {
      expect(got).toEqual(COMPLETE);
      await expect.poll(() => cluster.members.size, { timeout: 60_000 }).toBe(CROWD + 1);
    }
    await Promise.all(crowd.map(async ({ cluster }) => cluster.leave()));
  },
);

test('a crowd gets the map from an old member if its seed is killed', async () => {
  const { address, exited } = await startSeed(root, CROWD + 1);
  await joinThrough(address, 'old', LAST_RELEASE.library().joinCluster);
  const crowd = await Promise.all(
    Array.from({ length: CROWD }, async (_, i) => joinThrough(address, `n${i}`)),
  );
  expect(await exited).toEqual([null, 'SIGKILL']);
  for (const { got } of crowd) expect(got).toEqual(COMPLETE);
  await Promise.all(crowd.map(async ({ cluster }) => cluster.leave()));
});
