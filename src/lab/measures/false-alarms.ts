import type { Peer } from '../../core/index.ts';
import type { StatusChange } from '../designs/status-change.ts';
import type { Trial } from '../designs/trial.ts';

/** Nodes are numbers from 0 to `size` − 1. */
export type AlarmSource = Pick<Trial, 'size' | 'nodeOf' | 'watch'>;

/**
 * Counts false suspicions and false deaths.
 *
 * Reports about one incarnation of a healthy member count once, however many nodes send them. The
 * views count the healthy nodes that believed them.
 */
export class FalseAlarms {
  readonly #trial: AlarmSource;
  readonly #hasFault: (node: number, instance?: Peer) => boolean;
  readonly #faulty: Uint8Array;
  /** Alarms that were right when the first node reported them. */
  readonly #justified = new Set<string>();
  readonly #suspicions = new Set<string>();
  readonly #deaths = new Set<string>();
  #suspicionViews = 0;
  #deathViews = 0;

  /**
   * @param hasFault true while a node has a fault, or `instance` is not its running instance.
   *   Default: no fault ends, see `exclude`
   */
  constructor(
    trial: AlarmSource,
    hasFault: (node: number, instance?: Peer) => boolean = (node) => this.#faulty[node] === 1,
  ) {
    this.#trial = trial;
    this.#hasFault = hasFault;
    this.#faulty = new Uint8Array(trial.size);
    trial.watch((viewer, change) => {
      if (change !== undefined) this.#handleStatusChange(viewer, change);
    });
  }

  /** Excludes a node with a fault: alarms about it are right, and its own view does not count. */
  exclude(node: number): void {
    this.#faulty[node] = 1;
  }

  get counts(): FalseAlarmCounts {
    return {
      falseSuspicions: this.#suspicions.size,
      falseDeaths: this.#deaths.size,
      falseSuspicionViews: this.#suspicionViews,
      falseDeathViews: this.#deathViews,
    };
  }

  #handleStatusChange(viewer: number, change: StatusChange): void {
    const { verdict, name, start, counter, peer } = change;
    if (verdict !== 'suspect' && verdict !== 'dead') return;
    const alarm = `${verdict} ${name} ${start} ${counter}`;
    if (this.#hasFault(this.#trial.nodeOf(name), peer)) this.#justified.add(alarm);
    if (this.#justified.has(alarm)) return;
    const views = this.#hasFault(viewer) ? 0 : 1;
    if (verdict === 'suspect') {
      this.#suspicions.add(alarm);
      this.#suspicionViews += views;
    } else {
      this.#deaths.add(alarm);
      this.#deathViews += views;
    }
  }
}

export interface FalseAlarmCounts {
  readonly falseSuspicions: number;
  readonly falseDeaths: number;
  /** Number of healthy nodes that accepted the false positive. */
  readonly falseSuspicionViews: number;
  readonly falseDeathViews: number;
}
