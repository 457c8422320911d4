/** A process of `PackedFleet`. Starts its members, and prints how their lists change. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Library from '../../src/entries/hearsay.ts';
import { IS_LISTED_AFTER, memberOf, nameOf } from './views.ts';

export interface PackedPeerOptions {
  /** Folder of the package. */
  readonly folder: string;
  readonly members: readonly { readonly member: number; readonly bind: string }[];
  readonly seed: string;
  readonly secret: string;
}

export type Change = readonly [viewer: number, member: number, isListed: boolean];

/** Changes are printed in batches, because 500 members make 250,000 of them. */
const BATCH_MS = 20;
/** Time between two starts. They overlap, because a join can wait a second or more for its sync. */
const START_EVERY_MS = 100;

const { folder, members, seed, secret } = JSON.parse(process.argv[2]!) as PackedPeerOptions;
const { joinCluster } = createRequire(join(folder, 'package.json'))('hearsay') as typeof Library;
const changes: Change[] = [];

for (const { member, bind } of members) {
  void startMember(member, bind);
  await sleep(START_EVERY_MS);
}

async function startMember(viewer: number, bind: string): Promise<void> {
  const seeds = bind === seed ? [] : [seed];
  const name = nameOf(viewer);
  const cluster = await joinCluster({ name, bind, seeds, secret, retry: true });
  for (const member of cluster.members) report([viewer, memberOf(member.name), true]);
  for (const [type, isListed] of Object.entries(IS_LISTED_AFTER)) {
    cluster.on(type as 'member-joined', ({ member }) =>
      report([viewer, memberOf(member.name), isListed!]),
    );
  }
}

function report(change: Change): void {
  if (changes.push(change) > 1) return;
  setTimeout(() => process.stdout.write(`${JSON.stringify(changes.splice(0))}\n`), BATCH_MS);
}
