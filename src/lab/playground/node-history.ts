/** Changes of each node during a run, for drawing. */
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { statusChangeOf, type DesignEvent } from '../designs/status-change.ts';
import { ChangeLog } from './change-log.ts';
import type { Click } from './clicks.ts';
import { Crashes } from './crashes.ts';
import { ListedAs, Opinions } from './opinions.ts';
import type { RunStatus } from './run-status.ts';
import type { PlaygroundSettings } from './settings.ts';
import { TimeSeries } from './time-series.ts';

/** States of a node. In `members`, a running node is `Informed`. */
export const NodeState = { Unaware: 0, Informed: 1, Paused: 2, Down: 3 } as const;
export type NodeState = (typeof NodeState)[keyof typeof NodeState];

/** Follows a run from its start. */
export abstract class NodeHistory {
  /** Number of running nodes that know the news. */
  readonly known = new TimeSeries(0);
  readonly size: number;
  protected readonly run: ObservedRun;
  protected readonly log: ChangeLog;
  readonly #allKnowSinceMs = new TimeSeries<number | undefined>(undefined);
  readonly #running: TimeSeries<number>;
  /** True if a running node was suspected. */
  hasFalseSuspicion = false;

  /** @param size number of values in a frame */
  constructor(run: ObservedRun, size: number) {
    this.run = run;
    this.size = size;
    this.#running = new TimeSeries(run.hosts.length);
    this.log = new ChangeLog(size);
    run.on((host, event) => this.handleEvent(host.index, event as DesignEvent));
  }

  /** Time since which all running nodes know; undefined if they do not. */
  get allKnowSinceMs(): number | undefined {
    return this.#allKnowSinceMs.latest;
  }

  statusAt(atMs: number, isOver: boolean): RunStatus {
    const running = this.#running.at(atMs);
    return running === 0 ? { type: 'stopped' } : this.progressAt(atMs, isOver, running);
  }

  /** The status while some nodes are running. */
  protected progressAt(atMs: number, isOver: boolean, running: number): RunStatus {
    return this.newsAt(atMs, isOver, running);
  }

  /** The status of news that begins with the run. */
  protected newsAt(atMs: number, isOver: boolean, running: number): RunStatus {
    const afterMs = this.#allKnowSinceMs.at(atMs);
    if (afterMs !== undefined) return { type: 'converged', running, afterMs };
    const missed = running - this.known.at(atMs);
    return isOver ? { type: 'ended', running, missed } : { type: 'spreading' };
  }

  valuesAt(atMs: number): Uint16Array {
    return this.log.valuesAt(atMs);
  }

  /** Follows the effects of a click that has not happened yet. */
  watch(click: Click): void {
    if (!('nodes' in click) || click.type === 'partition' || click.type === 'publish') return;
    const { nodes, type } = click;
    this.run.at(click.atMs, () => {
      for (const node of nodes) this.handleAction(node, type === 'power-off' ? 'crash' : type);
      this.countKnown();
    });
  }

  protected isRunning(node: number): boolean {
    return this.log.latest(node) <= NodeState.Informed;
  }

  protected setState(node: number, state: NodeState): void {
    this.log.set(this.run.elapsedMs, node, state);
  }

  protected recordKnown(known: number, running: number): void {
    const { elapsedMs } = this.run;
    this.known.add(elapsedMs, known);
    this.#running.add(elapsedMs, running);
    const sinceMs = known < running ? undefined : (this.allKnowSinceMs ?? elapsedMs);
    this.#allKnowSinceMs.add(elapsedMs, sinceMs);
  }

  protected handleAction(node: number, type: 'crash' | 'pause' | 'resume' | 'restart'): void {
    if (!this.run.hosts[node]!.isUp) this.setState(node, NodeState.Down);
    else if (type === 'pause') this.setState(node, NodeState.Paused);
    else this.setState(node, this.runningState(node, type === 'restart'));
  }

  /** State of a node that runs. `isNew`: its process has just started. */
  protected abstract runningState(node: number, isNew: boolean): NodeState;
  protected abstract handleEvent(node: number, event: DesignEvent): void;
  /** Counts again after the process of a node has changed. */
  protected abstract countKnown(): void;
}

/** Which nodes know the news. */
class NewsHistory extends NodeHistory {
  readonly #isInformed: Uint8Array;
  #known = 0;
  #running: number;

  constructor(run: ObservedRun, nodes: number) {
    super(run, nodes);
    this.#isInformed = new Uint8Array(nodes);
    this.#running = nodes;
  }

  protected runningState(node: number, isNew: boolean): NodeState {
    if (isNew) this.#isInformed[node] = 0;
    return this.#isInformed[node] === 1 ? NodeState.Informed : NodeState.Unaware;
  }

  protected handleEvent(node: number, { type }: DesignEvent): void {
    if (type !== 'informed') return;
    this.#isInformed[node] = 1;
    this.setState(node, NodeState.Informed);
    this.recordKnown(++this.#known, this.#running);
  }

  protected countKnown(): void {
    this.#known = 0;
    this.#running = 0;
    for (let node = 0; node < this.size; node++) {
      if (!this.isRunning(node)) continue;
      this.#running++;
      this.#known += this.#isInformed[node]!;
    }
    this.recordKnown(this.#known, this.#running);
  }
}

/** Which nodes are suspected or listed as dead, and by how many. */
class MembersHistory extends NodeHistory {
  readonly #nodes: number;
  readonly #opinions: Opinions;
  readonly #indexOf: ReadonlyMap<string, number>;
  readonly #crashes: Crashes;

  constructor(run: ObservedRun, nodes: number) {
    super(run, 4 * nodes);
    this.#nodes = nodes;
    this.#opinions = new Opinions(nodes);
    this.#indexOf = new Map(run.hosts.map(({ index }) => [`n${index}`, index]));
    for (let node = 0; node < nodes; node++) this.setState(node, NodeState.Informed);
    this.#crashes = new Crashes(run);
  }

  protected override progressAt(atMs: number, isOver: boolean, running: number): RunStatus {
    return this.#crashes.statusAt(atMs, isOver, running) ?? { type: 'idle' };
  }

  protected runningState(): NodeState {
    return NodeState.Informed;
  }

  protected handleEvent(viewer: number, event: DesignEvent): void {
    if (event.type === 'stopped') {
      super.handleAction(viewer, 'crash');
      this.#handleEnd(viewer, 'stop');
      this.countKnown();
      return;
    }
    const change = statusChangeOf(event);
    const node = change && this.#indexOf.get(change.name);
    if (node === undefined || !this.run.hosts[viewer]!.isUp) return;
    const { verdict } = change!;
    this.#opinions.apply(viewer, node, verdict);
    const isSuspicion = verdict === 'suspect' || verdict === 'dead';
    if (isSuspicion && this.isRunning(node)) this.hasFalseSuspicion = true;
    this.#record(node);
    if (this.#crashes.handleStatus(viewer, change!, node) && this.#recordKnowledge(viewer))
      this.countKnown();
  }

  protected override handleAction(
    node: number,
    type: 'crash' | 'pause' | 'resume' | 'restart',
  ): void {
    const wasDown = this.log.latest(node) === NodeState.Down;
    super.handleAction(node, type);
    if (type === 'restart' || (type === 'crash' && !wasDown)) this.#handleEnd(node, type);
  }

  protected countKnown(): void {
    let [known, running] = [0, 0];
    for (let node = 0; node < this.#nodes; node++) {
      if (!this.isRunning(node)) continue;
      running++;
      if (this.log.latest(3 * this.#nodes + node) === ListedAs.Dead) known++;
    }
    this.recordKnown(known, running);
  }

  #handleEnd(node: number, type: 'crash' | 'restart' | 'stop'): void {
    this.#crashes.handleEnd(node, type);
    this.#opinions.forget(node, (other) => this.#record(other));
    for (let viewer = 0; viewer < this.#nodes; viewer++) this.#recordKnowledge(viewer);
  }

  /** Returns true if it has changed. */
  #recordKnowledge(viewer: number): boolean {
    const index = 3 * this.#nodes + viewer;
    const before = this.log.latest(index);
    const now = this.run.hosts[viewer]!.isUp ? this.#crashes.knowledgeOf(viewer) : ListedAs.Alive;
    this.log.set(this.run.elapsedMs, index, now);
    return now !== before;
  }

  #record(node: number): void {
    const { elapsedMs } = this.run;
    this.log.set(elapsedMs, this.#nodes + node, this.#opinions.suspectedBy[node]!);
    this.log.set(elapsedMs, 2 * this.#nodes + node, this.#opinions.listedDeadBy[node]!);
  }
}

/** The news is the member list itself: a node knows once it lists everyone. */
class DiscoveryHistory extends MembersHistory {
  protected override progressAt(atMs: number, isOver: boolean, running: number): RunStatus {
    return this.newsAt(atMs, isOver, running);
  }

  protected override handleEvent(viewer: number, event: DesignEvent): void {
    super.handleEvent(viewer, event);
    this.countKnown();
  }

  protected override countKnown(): void {
    const { hosts } = this.run;
    const complete = hosts.filter(
      ({ isUp, protocol }) => isUp && [...protocol.members()].length === hosts.length,
    );
    this.recordKnown(complete.length, hosts.length);
  }
}

export function historyOf(settings: PlaygroundSettings, run: ObservedRun): NodeHistory {
  const { nodes, question, scene } = settings;
  if (question === 'news') return new NewsHistory(run, nodes);
  return new (scene?.name === 'strangers' ? DiscoveryHistory : MembersHistory)(run, nodes);
}
