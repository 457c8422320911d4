/** Large values between this build and the last release, which offers entries without values. */
import { join } from 'node:path';
import { readdirSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import * as library from '../../src/entries/hearsay.ts';
import { SILENT } from '../../src/core/logger.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { eventually, Nodes } from '../live/security/nodes.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const nodes = new Nodes();
const joinerOf = (build: string) =>
  (build === 'old' ? LAST_RELEASE.library() : library).joinCluster;
/** By parcel, in a few chunks, and in many. */
const SIZES = [20_000, 200_000, 2_000_000];
const countIn = ({ map }: library.Cluster, bytes: number) =>
  Number.parseInt(map.get<string>(`k${bytes}`) ?? '0', 10);

requireRelease();

test('a rolling upgrade and a rollback during large writes lose no confirmed value', async () => {
  const secret = drawSecret();
  let started = 0;
  const start = async (build: string) => {
    const node = await nodes.join(
      `m${++started}`,
      { secret, leaveTimeoutMs: 30_000 },
      joinerOf(build),
    );
    await node.synced;
    return node;
  };
  const members: library.Cluster[] = [];
  for (let i = 0; i < 3; i++) members.push(await start('old'));
  let count = 0;
  for (const build of ['new', 'new', 'new', 'old', 'old', 'old']) {
    const leaver = members[0]!;
    const write = async (options?: library.WriteOptions) => {
      const text = `${++count}`;
      await Promise.all(SIZES.map((n) => leaver.map.set(`k${n}`, text.padEnd(n), options)));
    };
    await write();
    const confirmed = count;
    const [newcomer] = await Promise.all([start(build), write()]);
    for (const bytes of SIZES) expect(countIn(newcomer, bytes)).toBeGreaterThanOrEqual(confirmed);
    members.push(newcomer);
    // Only the leave makes these writes safe.
    await write({ replicas: 0 });
    expect((await members.shift()!.leave()).undelivered).toBeUndefined();
    const counts = () => members.flatMap((member) => SIZES.map((n) => countIn(member, n)));
    await eventually(() => expect(new Set(counts())).toEqual(new Set([count])));
  }
});

test.for(['old', 'new'])('a damaged value that the %s build saved is named', async (build) => {
  const own = { secret: drawSecret(), dataDir: join(nodes.folder, build), seeds: [] };
  const before = await nodes.join('a', own, joinerOf(build));
  await before.map.set('k', 'small');
  await before.map.set('k', 'x'.repeat(100_000));
  await before.leave();
  const folder = join(own.dataDir, 'values');
  for (const name of readdirSync(folder)) writeFileSync(join(folder, name), 'damaged');
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const after = await nodes.join('a', { ...own, logger });
  expect(after.map.get('k')).toBe('small');
  expect(warnings).toContainEqual(expect.stringContaining('the latest value of map key k:'));
});
