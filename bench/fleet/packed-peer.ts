/**
 * A process of `PackedFleet`. Prints `ready`, and then how the lists of its members change.
 *
 * The input `start TIME` starts each member at its delay after that Unix time in ms. `tags` makes
 * all members change their tag, and `offers` makes them offer a service.
 */
import { createRequire, registerHooks } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type * as Library from '../../src/entries/hearsay.ts';
import { offerService, watchList } from './packed-member.ts';

export interface PackedPeerOptions {
  readonly members: readonly PackedMember[];
  readonly seed: string;
  readonly secret: string;
  readonly batchMs: number;
}

interface PackedMember {
  readonly member: number;
  readonly name: string;
  readonly bind: string;
  readonly delayMs: number;
  readonly tags: readonly [before: string, after: string];
}

export type Change = readonly [viewer: number, member: number, isListed: boolean, version: number];

const [folder, json] = process.argv.slice(2);
const { members, seed, secret, batchMs } = JSON.parse(json!) as PackedPeerOptions;
const { joinCluster } = await loadLibrary();
const changes: Change[] = [];
const input = createInterface({ input: process.stdin }).setMaxListeners(0);

input.once('line', (line) => {
  const startMs = Number(line.split(' ')[1]);
  for (const member of members)
    setTimeout(() => void startMember(member), Math.max(0, startMs + member.delayMs - Date.now()));
});
process.stdout.write('ready\n');

/**
 * Loads a hearsay whose members each have their own route book and member records. Sharing them
 * saves work that a real deployment has to do, and no public option turns it off.
 */
async function loadLibrary(): Promise<typeof Library> {
  const sharing = 'options.shared ?? sharedContextOf(design)';
  const own = `((book, shared = design.share(book, nodeCrypto)) =>
    ({ book, shared, codec: design.codec(shared) }))(new RouteBook())`;
  let isUnshared = false;
  const hooks = registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      const source = Buffer.from((loaded.source ?? '') as string);
      if (!source.includes(sharing)) return loaded;
      isUnshared = true;
      return { ...loaded, source: source.toString().replace(sharing, own) };
    },
  });
  const library = createRequire(join(folder!, 'package.json'))('hearsay') as typeof Library;
  // The first node loads the rest of the library, which is part of booting the process.
  const first = await library.joinCluster({ name: 'boot', bind: '127.0.0.1:0', seeds: [], secret });
  await first.leave();
  hooks.deregister();
  if (!isUnshared) throw new Error(`${folder} no longer has \`${sharing}\`: update this file`);
  return library;
}

async function startMember({ member: viewer, name, bind, tags }: PackedMember): Promise<void> {
  const options = { name, bind, seeds: bind === seed ? [] : [seed], secret, retry: true };
  const cluster = await joinCluster({ ...options, tags: { text: tags[0] } });
  watchList(cluster, (member, isListed, version) => print([viewer, member, isListed, version]));
  input.on('line', (line) => {
    if (line === 'tags') cluster.setTags({ text: tags[1] });
    else offerService(cluster);
  });
}

function print(change: Change): void {
  if (changes.push(change) > 1) return;
  setTimeout(() => process.stdout.write(`${JSON.stringify(changes.splice(0))}\n`), batchMs);
}
