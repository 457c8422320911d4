import { join } from 'node:path';
import type { AppProcess } from '../../test/support/app-process.ts';
import type { Change, PackedPeerOptions } from './packed-peer.ts';
import { addressOf, ProcessFleet, SECRET } from './process-fleet.ts';
import { sideOf } from './views.ts';

/** Two on each side of the partition. */
export const PACKED_PROCESSES = 4;

/** Encrypted library members that share a few processes. Each has its own sockets. */
export class PackedFleet extends ProcessFleet {
  readonly #folder: string;

  /** @param folder folder of the package */
  constructor(size: number, folder: string) {
    super(size);
    this.#folder = folder;
  }

  async start(): Promise<void> {
    await this.#startProcess(0).line(/^\[/);
    for (let index = 1; index < PACKED_PROCESSES; index++) this.#startProcess(index);
  }

  #startProcess(index: number): AppProcess {
    const members = Array.from({ length: this.size }, (_, member) => member)
      .filter((member) => member % PACKED_PROCESSES === index)
      .map((member) => ({ member, bind: addressOf(member) }));
    const options: PackedPeerOptions = {
      folder: this.#folder,
      members,
      seed: addressOf(0),
      secret: SECRET,
    };
    const script = join(import.meta.dirname, 'packed-peer.js');
    return this.spawn(
      sideOf(index),
      [process.execPath, script, JSON.stringify(options)],
      (line) => {
        if (!line.startsWith('[')) return;
        for (const [viewer, member, isListed] of JSON.parse(line) as Change[])
          this.views.setListed(viewer, member, isListed);
      },
    );
  }
}
