/** The crashes of a run, measured like `crashKnown100Ms` of `hearsay sim run`. */
import type { Peer } from '../../core/index.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { StatusChange } from '../designs/status-change.ts';
import { ChangeSpread } from '../measures/change-spread.ts';
import { statusIn } from '../measures/spread-tracker.ts';
import { ListedAs, OPINION_OF } from './opinions.ts';
import type { RunStatus } from './run-status.ts';
import { TimeSeries } from './time-series.ts';

interface Crash {
  readonly instance: Peer;
  readonly spread: ChangeSpread;
  /** How it's listed by each node that has been up since the crash. Only these must learn of it. */
  readonly viewers: Map<number, ListedAs>;
}

export class Crashes {
  readonly #run: ObservedRun;
  readonly #all: Crash[] = [];
  /** The crashes of nodes that are still down, by node. */
  readonly #open = new Map<number, Crash>();
  /** A time is null while a node doesn't know of that crash. */
  readonly #results = new TimeSeries({ timesMs: [] as (number | null)[], isSpreading: false });

  constructor(run: ObservedRun) {
    this.#run = run;
  }

  /** Undefined if there is no crash to learn of. */
  statusAt(atMs: number, isOver: boolean, running: number): RunStatus | undefined {
    const { isSpreading, timesMs } = this.#results.at(atMs);
    if (timesMs.length === 0) return undefined;
    if (isSpreading && !isOver) return { type: 'spreading' };
    const finished = timesMs.filter((ms) => ms !== null);
    const crashes = timesMs.length;
    return finished.length === crashes
      ? { type: 'converged', running, afterMs: Math.max(...finished) }
      : { type: 'unfinished', crashes, unfinished: crashes - finished.length };
  }

  /** How a node lists the crashed node that it knows least about; `Alive` if none is down. */
  knowledgeOf(viewer: number): ListedAs {
    let least: ListedAs = this.#open.size === 0 ? ListedAs.Alive : ListedAs.Dead;
    for (const { viewers } of this.#open.values())
      least = Math.min(least, viewers.get(viewer) ?? least) as ListedAs;
    return least;
  }

  /** Handles the end of a node's process. */
  handleEnd(node: number, type: 'crash' | 'restart' | 'stop'): void {
    const { elapsedMs, hosts } = this.#run;
    if (type === 'restart') this.#open.delete(node);
    for (const { spread, viewers } of this.#open.values())
      if (viewers.delete(node)) spread.removeViewer(node, elapsedMs);
    if (type === 'crash') this.#follow(hosts[node]!);
    this.#record();
  }

  /** Handles a new status of `node` in the list of `viewer`. False if it isn't about a crash. */
  handleStatus(viewer: number, { peer, verdict }: StatusChange, node: number): boolean {
    const crash = this.#open.get(node);
    if (crash?.instance !== peer || !crash.viewers.has(viewer)) return false;
    const { spread, viewers } = crash;
    const wasComplete = spread.isComplete;
    viewers.set(viewer, OPINION_OF[verdict]);
    spread.setInformed(viewer, OPINION_OF[verdict] === ListedAs.Dead, this.#run.elapsedMs);
    if (spread.isComplete !== wasComplete) this.#record();
    return true;
  }

  #follow(crashed: ObservedHost): void {
    const { index, self: instance } = crashed;
    const { elapsedMs, hosts } = this.#run;
    const others = hosts.filter((host) => host.isUp && host.index !== index);
    const viewers = new Map(others.map((host) => [host.index, listingIn(host, crashed)]));
    const informed = new Map([...viewers].map(([viewer, as]) => [viewer, as === ListedAs.Dead]));
    const crash = { instance, viewers, spread: new ChangeSpread(elapsedMs, informed) };
    this.#open.set(index, crash);
    // There is nothing to detect if nobody lists the node.
    if (!crash.spread.isComplete) this.#all.push(crash);
  }

  #record(): void {
    // A crash doesn't count if no node is left to learn of it.
    const isAwaited = ({ spread, viewers }: Crash): boolean =>
      !spread.isComplete && viewers.size > 0;
    const counted = this.#all.filter((crash) => crash.spread.isComplete || isAwaited(crash));
    this.#results.add(this.#run.elapsedMs, {
      timesMs: counted.map(({ spread }) => spread.allKnowMs),
      isSpreading: [...this.#open.values()].some(isAwaited),
    });
  }
}

function listingIn(viewer: ObservedHost, crashed: ObservedHost): ListedAs {
  const status = statusIn(viewer, crashed);
  return status === 'alive' || status === 'suspect' ? OPINION_OF[status] : ListedAs.Dead;
}
