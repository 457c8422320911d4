/** Values that travel with their writes, through an upgrade from the last release and back. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as library from '../../src/entries/hearsay.ts';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { eventually, Nodes } from '../live/security/nodes.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const nodes = new Nodes();
/** In the entry, in one chunk, and in two chunks. */
const SIZES = [200, 2000, 62_000];

requireRelease();

test('values and checksums agree at each step of a rolling upgrade and back', async () => {
  const pair = [await start('old', 'a'), await start('old', 'b')];
  const written = new Map<string, string>();
  for (const version of ['new', 'new', 'old', 'old'] as const) {
    const { name } = pair[0]!.self;
    await pair.shift()!.leave();
    pair.push(await start(version, name));
    for (const node of pair) await write(node, written);
    for (const node of pair) await expectValues(node, written);
    // A member sends this message only if the checksum of the other one equals its own.
    const agreements = () => pair[0]!.counters().host?.messagesOut['data-agree']?.packets ?? 0;
    const before = agreements();
    await eventually(() => expect(agreements()).toBeGreaterThan(before));
  }
});

test('the last release fetches and loads values that this build has not hashed', async () => {
  const [writer, holder] = [await start('old', 'writer'), await start('new', 'holder')];
  const written = new Map<string, string>();
  await write(writer, written);
  await write(writer, written); // The channel is open by now.
  await writer.leave();
  const reader = await start('old', 'reader');
  await expectValues(reader, written);
  await reader.leave();
  await holder.leave();
  await expectValues(await start('old', 'holder'), written);
});

function start(version: 'old' | 'new', name: string): Promise<Cluster> {
  const { joinCluster } = version === 'old' ? LAST_RELEASE.library() : library;
  const dataDir = join(nodes.folder, name);
  const tuning = { compareIntervalMs: 200 };
  return nodes.join(name, { dataDir, startAloneAfterMs: 1000, tuning }, joinCluster);
}

async function write({ map }: Cluster, written: Map<string, string>): Promise<void> {
  for (const size of SIZES) {
    const key = `k${written.size}`;
    written.set(key, key.padEnd(size));
    await map.set(key, key.padEnd(size), { replicas: 1, timeoutMs: 60_000 });
  }
}

function expectValues({ map }: Cluster, written: Map<string, string>): Promise<void> {
  return eventually(() => expect(new Map(map.entries())).toEqual(written));
}
