/** A TCP relay on loopback that forgets its flows, or passes them slowly. */
import { connect, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { ipOf, portOf, type Address } from '../../../src/core/index.ts';
import { RawServer } from './raw-peer.ts';

const PIECE_BYTES = 2000;

export class Middlebox {
  /** Pause after each 2 kB toward the target. */
  pauseMs = 0;
  #server!: RawServer;
  #forgottenFlows = 0;

  static async open(target: Address): Promise<Middlebox> {
    const box = new Middlebox();
    box.#server = await RawServer.listen((near, flow) => {
      const far = connect({ host: ipOf(target), port: portOf(target) }).on('error', () => {});
      void box.#relay(near, far, flow, () => box.pauseMs);
      void box.#relay(far, near, flow, () => 0);
    });
    return box;
  }

  get address(): Address {
    return this.#server.address;
  }

  /** Drops all bytes of the present flows, and their ends. New flows pass. */
  forget(): void {
    this.#forgottenFlows = this.#server.accepted;
  }

  close(): void {
    this.#server.destroy();
  }

  async #relay(from: Socket, to: Socket, flow: number, pauseMs: () => number): Promise<void> {
    from.allowHalfOpen = true;
    try {
      for await (const chunk of from.iterator({ destroyOnReturn: false })) {
        for (let at = 0; at < chunk.length && flow > this.#forgottenFlows; at += PIECE_BYTES) {
          to.write(chunk.subarray(at, at + PIECE_BYTES));
          if (pauseMs() > 0) await pause(pauseMs());
        }
      }
    } catch {
      // A reset ends the flow, too.
    }
    if (flow > this.#forgottenFlows) to.end();
  }
}
