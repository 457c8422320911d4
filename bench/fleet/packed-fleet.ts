import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import type { AppProcess } from '../../test/support/app-process.ts';
import type { SystemName } from '../load/systems/client.ts';
import { packageFolderOf } from '../load/systems/systems.ts';
import type { Change, PackedPeerOptions } from './packed-peer.ts';
import { addressOf, ProcessFleet, SECRET } from './process-fleet.ts';
import { nameOf, sideOf, tagOf } from './views.ts';

/** Two on each side of the partition. */
export const PACKED_PROCESSES = 4;
/** Changes are printed in batches, because 500 members make 250,000 of them. */
const BATCH_MS = 20;
/** Time between two starts. They overlap, because a join can wait a second or more for its sync. */
const START_EVERY_MS = 100;

/** Encrypted library members that share a few processes. Each has its own sockets. */
export class PackedFleet extends ProcessFleet {
  readonly #command: readonly string[];
  readonly #peers: AppProcess[] = [];

  constructor(size: number, system: SystemName) {
    const command = commandOf(system); // First, so that a failed build leaves no namespaces.
    super(size);
    this.#command = command;
  }

  async start(): Promise<void> {
    for (let index = 0; index < PACKED_PROCESSES; index++) {
      const peer = this.#startProcess(index);
      this.#peers.push(peer);
      if (index === 0) await peer.line(/^\[/);
    }
  }

  changeTags(): void {
    for (const { child } of this.#peers) child.stdin.write('tags\n');
  }

  offerServices(): void {
    for (const { child } of this.#peers) child.stdin.write('offers\n');
  }

  #startProcess(index: number): AppProcess {
    const members = Array.from({ length: this.size }, (_, member) => ({
      member,
      name: nameOf(member),
      bind: addressOf(member),
      tags: [tagOf(member, 0), tagOf(member, 1)] as const,
    }));
    const options: PackedPeerOptions = {
      members: members.filter(({ member }) => member % PACKED_PROCESSES === index),
      seed: addressOf(0),
      secret: SECRET,
      startEveryMs: START_EVERY_MS,
      batchMs: BATCH_MS,
    };
    const command = [...this.#command, JSON.stringify(options)];
    return this.spawn(sideOf(index), command, (line) => {
      if (!line.startsWith('[')) return;
      for (const change of JSON.parse(line) as Change[]) this.views.setListed(...change);
    });
  }
}

/** Builds the system's peer if necessary. */
function commandOf(system: SystemName): string[] {
  if (!system.startsWith('memberlist'))
    return [process.execPath, join(import.meta.dirname, 'packed-peer.js'), packageFolderOf(system)];
  const program = resolve('.cache', 'memberlist-peer');
  execFileSync('go', ['build', '-buildvcs=false', '-o', program], {
    cwd: 'bench/fleet/memberlist',
  });
  return [program, `-compress=${system === 'memberlist'}`];
}
