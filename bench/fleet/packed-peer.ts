/**
 * A process of `PackedFleet`. Starts its members, and prints how their lists change. A line of
 * input makes all of them change their tag.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Library from '../../src/entries/hearsay.ts';
import { IS_LISTED_AFTER, memberOf, versionOf } from './views.ts';

export interface PackedPeerOptions {
  readonly members: readonly PackedMember[];
  readonly seed: string;
  readonly secret: string;
  readonly startEveryMs: number;
  readonly batchMs: number;
}

interface PackedMember {
  readonly member: number;
  readonly name: string;
  readonly bind: string;
  readonly tags: readonly [before: string, after: string];
}

export type Change = readonly [viewer: number, member: number, isListed: boolean, version: number];

const [folder, json] = process.argv.slice(2);
const { members, seed, secret, startEveryMs, batchMs } = JSON.parse(json!) as PackedPeerOptions;
const { joinCluster } = createRequire(join(folder!, 'package.json'))('hearsay') as typeof Library;
const changes: Change[] = [];

process.stdin.setMaxListeners(0);
for (const member of members) {
  void startMember(member);
  await sleep(startEveryMs);
}

async function startMember({ member: viewer, name, bind, tags }: PackedMember): Promise<void> {
  const options = { name, bind, seeds: bind === seed ? [] : [seed], secret, retry: true };
  const cluster = await joinCluster({ ...options, tags: { text: tags[0] } });
  for (const member of cluster.members) report(viewer, member, true);
  for (const [type, isListed] of Object.entries(IS_LISTED_AFTER))
    cluster.on(type as 'member-joined', ({ member }) => report(viewer, member, isListed!));
  cluster.on('member-updated', ({ member }) => report(viewer, member, true));
  process.stdin.once('data', () => cluster.setTags({ text: tags[1] }));
}

function report(viewer: number, { name, tags }: Library.Member, isListed: boolean): void {
  if (changes.push([viewer, memberOf(name), isListed, versionOf(tags)]) > 1) return;
  setTimeout(() => process.stdout.write(`${JSON.stringify(changes.splice(0))}\n`), batchMs);
}
