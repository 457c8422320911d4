import type { HearsayError } from '../../../core/index.ts';
import type { ClusterView } from './cluster-view.ts';

/** Nodes to ask at most, and at least if the cluster has so many. */
const ASKED_MAX = 100;
const ASKED_MIN = 10;

/** Lines in all lists together. 10,000 take 0.1 s to read. */
const LINES_MAX = 10_000;

/** Collects the answers of the nodes, once. */
export class Reading {
  /** Addresses that were asked. */
  readonly asked = new Set<string>();
  readonly #views = new Map<string, ClusterView>();
  readonly #errors: HearsayError[] = [];
  #clusterSize: number;
  #isOver = false;
  readonly #first = Promise.withResolvers<void>();
  /** Resolves when the first node has answered. */
  readonly firstView = this.#first.promise;

  /** @param clusterSize number of members in the last reading */
  constructor(clusterSize: number) {
    this.#clusterSize = clusterSize;
  }

  /** Returns false if the address needs no question. */
  startAsking(place: string): boolean {
    const most = Math.max(ASKED_MIN, Math.min(ASKED_MAX, LINES_MAX / this.#clusterSize));
    if (this.#isOver || this.asked.has(place) || this.asked.size >= most) return false;
    this.asked.add(place);
    return true;
  }

  addView(view: ClusterView): void {
    this.#views.set(view.from, view);
    this.#clusterSize = Math.max(this.#clusterSize, view.nodes.size);
    this.#first.resolve();
  }

  addError(error: HearsayError): void {
    this.#errors.push(error);
  }

  /**
   * Returns the view of each node that has answered.
   *
   * @throws HearsayError if there is none. A wrong answer explains more than silence.
   */
  end(): ClusterView[] {
    this.#isOver = true;
    if (this.#views.size > 0) return [...this.#views.values()];
    throw this.#errors.find(({ code }) => code !== 'NO_ANSWER') ?? this.#errors[0]!;
  }
}
