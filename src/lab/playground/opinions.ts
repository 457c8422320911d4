import type { Verdict } from '../designs/status-change.ts';

/** Opinions of one node about another. */
export const ListedAs = { Alive: 0, Suspect: 1, Dead: 2 } as const;
export type ListedAs = (typeof ListedAs)[keyof typeof ListedAs];

export const OPINION_OF: Readonly<Record<Verdict, ListedAs>> = {
  alive: ListedAs.Alive,
  suspect: ListedAs.Suspect,
  dead: ListedAs.Dead,
  left: ListedAs.Dead,
};

/** Counts for each node how many others suspect it or list it as dead. */
export class Opinions {
  readonly #nodes: number;
  /** Opinions of each viewer about each node, in rows. */
  readonly #opinions: Uint8Array;
  readonly suspectedBy: Uint16Array;
  readonly listedDeadBy: Uint16Array;

  constructor(nodes: number) {
    this.#nodes = nodes;
    this.#opinions = new Uint8Array(nodes * nodes);
    this.suspectedBy = new Uint16Array(nodes);
    this.listedDeadBy = new Uint16Array(nodes);
  }

  apply(viewer: number, node: number, verdict: Verdict): void {
    if (viewer !== node) this.#set(viewer, node, OPINION_OF[verdict]);
  }

  /** Drops the opinions of a node that no longer runs. Calls `changed` for each node. */
  forget(viewer: number, changed: (node: number) => void): void {
    for (let node = 0; node < this.#nodes; node++) {
      if (this.#opinions[viewer * this.#nodes + node] === ListedAs.Alive) continue;
      this.#set(viewer, node, ListedAs.Alive);
      changed(node);
    }
  }

  #set(viewer: number, node: number, opinion: ListedAs): void {
    const at = viewer * this.#nodes + node;
    const before = this.#opinions[at]!;
    this.#opinions[at] = opinion;
    if (before === ListedAs.Suspect) this.suspectedBy[node]!--;
    if (before === ListedAs.Dead) this.listedDeadBy[node]!--;
    if (opinion === ListedAs.Suspect) this.suspectedBy[node]!++;
    if (opinion === ListedAs.Dead) this.listedDeadBy[node]!++;
  }
}
