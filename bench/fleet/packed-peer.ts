/**
 * A process of `PackedFleet`. Starts its members, and prints how their lists change. The input
 * `tags` makes all of them change their tag, and `offers` makes them offer a service.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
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
const input = createInterface({ input: process.stdin }).setMaxListeners(0);

for (const member of members) {
  void startMember(member);
  await sleep(startEveryMs);
}

async function startMember({ member: viewer, name, bind, tags }: PackedMember): Promise<void> {
  const options = { name, bind, seeds: bind === seed ? [] : [seed], secret, retry: true };
  const cluster = await joinCluster({ ...options, tags: { text: tags[0] } });
  const offering = new Set<string>();
  const report = (member: Pick<Library.Member, 'name' | 'tags'>, isListed: boolean): void => {
    const version = offering.has(member.name) ? 2 : versionOf(member.tags);
    print([viewer, memberOf(member.name), isListed, version]);
  };
  for (const member of cluster.members) report(member, true);
  for (const [type, isListed] of Object.entries(IS_LISTED_AFTER))
    cluster.on(type as 'member-joined', ({ member }) => report(member, isListed!));
  cluster.on('member-updated', ({ member }) => report(member, true));
  // The offer is a member's only state.
  cluster.on('state-changed', (change) => {
    offering.add(change.name);
    report({ name: change.name, tags: {} }, true);
  });
  input.on('line', (line) => {
    if (line === 'tags') cluster.setTags({ text: tags[1] });
    else cluster.services.offer('search', { port: 8080 });
  });
}

function print(change: Change): void {
  if (changes.push(change) > 1) return;
  setTimeout(() => process.stdout.write(`${JSON.stringify(changes.splice(0))}\n`), batchMs);
}
