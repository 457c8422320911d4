import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import type { AppProcess } from '../../test/support/app-process.ts';
import type { SystemName } from '../load/systems/client.ts';
import { packageFolderOf } from '../load/systems/systems.ts';
import { rssBytesOf } from '../support/process-costs.ts';
import type { SeedCosts } from './phases.ts';
import { PACKED_PROCESSES, startDelayMsOf } from './packed-member.ts';
import type { Change, PackedPeerOptions } from './packed-peer.ts';
import { addressOf, counterOf, ProcessFleet, SECRET } from './process-fleet.ts';
import { nameOf, sideOf, tagOf } from './views.ts';

/** Member 0 has this host and a process to itself, so that its costs can be measured. */
const SEED_HOST = 2;
/** Changes are printed in batches, because 500 members make 250,000 of them. */
const BATCH_MS = 20;
/** Lets the runtimes finish compiling and collecting what the boot has left. */
const BOOT_AFTERMATH_MS = 1000;

/** Encrypted library members that share a few processes. Each has its own sockets. */
export class PackedFleet extends ProcessFleet {
  readonly #command: readonly string[];
  readonly #peers: AppProcess[] = [];

  constructor(size: number, system: SystemName) {
    const command = commandOf(system); // First, so that a failed build leaves no namespaces.
    super(size, SEED_HOST + 1);
    this.#command = command;
  }

  async boot(): Promise<void> {
    const seed = this.#startProcess(SEED_HOST, [0]);
    const others = Array.from({ length: this.size - 1 }, (_, i) => i + 1);
    for (const [index, members] of Map.groupBy(others, (member) => member % PACKED_PROCESSES))
      this.#startProcess(sideOf(index), members);
    await Promise.all(this.#peers.map((peer) => peer.line(/^ready$/)));
    seed.child.stdin.write(`start ${Date.now()}\n`);
    await seed.line(/^\[/);
    await this.sleep(BOOT_AFTERMATH_MS);
  }

  async start(): Promise<void> {
    const line = `start ${Date.now()}\n`;
    for (const { child } of this.#peers.slice(1)) child.stdin.write(line);
  }

  seedCosts(): SeedCosts {
    const [seed] = this.#peers;
    return {
      bytes: counterOf(this.hosts[SEED_HOST]!, 'IpExt', 'OutOctets'),
      peakBytes: seed === undefined ? 0 : rssBytesOf(seed.child, 'VmHWM'),
    };
  }

  changeTags(): void {
    for (const { child } of this.#peers) child.stdin.write('tags\n');
  }

  offerServices(): void {
    for (const { child } of this.#peers) child.stdin.write('offers\n');
  }

  #startProcess(host: number, numbers: readonly number[]): AppProcess {
    const members = numbers.map((member) => ({
      member,
      name: nameOf(member),
      bind: addressOf(member, host),
      delayMs: member === 0 ? 0 : startDelayMsOf(member, this.size),
      tags: [tagOf(member, 0), tagOf(member, 1)] as const,
    }));
    const options: PackedPeerOptions = {
      members,
      seed: addressOf(0, SEED_HOST),
      secret: SECRET,
      batchMs: BATCH_MS,
    };
    const command = [...this.#command, JSON.stringify(options)];
    const peer = this.spawn(host, command, (line) => {
      if (!line.startsWith('[')) return;
      for (const change of JSON.parse(line) as Change[]) this.views.setListed(...change);
    });
    this.#peers.push(peer);
    return peer;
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
