/** Recognizes a loop of writes that one member confirms. */
import type { Peer } from '../../../core/index.ts';
import { BURST_MS } from '../../channel/turn.ts';

export class WriteLoop {
  #writes = 0;
  #lastMs = -Infinity;
  #asked: Peer | undefined;

  /** Undefined outside a loop. */
  get confirmer(): Peer | undefined {
    return this.#writes >= LOOP_WRITES_MIN ? this.#asked : undefined;
  }

  /** @param asked the members that are to confirm this write */
  add(now: number, asked: readonly Peer[] | undefined): void {
    const only = asked?.length === 1 ? asked[0] : undefined;
    const continues = only === this.#asked && now - this.#lastMs <= BURST_MS;
    this.#writes = continues ? this.#writes + 1 : 1;
    [this.#lastMs, this.#asked] = [now, only];
  }
}

/** Fewer writes in a row are probably not a loop. */
export const LOOP_WRITES_MIN = 8;
