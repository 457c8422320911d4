/** Changes of each node during a run, for drawing. */
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { statusChangeOf, type DesignEvent } from '../designs/status-change.ts';
import { ChangeLog } from './change-log.ts';
import type { Click } from './clicks.ts';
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
  /** Time at which the news began; undefined while there is none. */
  protected readonly startMs = new TimeSeries<number | undefined>(0);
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
    const [running, startMs] = [this.#running.at(atMs), this.startMs.at(atMs)];
    if (running === 0) return { type: 'stopped' };
    if (startMs === undefined) return { type: 'idle' };
    const sinceMs = this.#allKnowSinceMs.at(atMs);
    if (sinceMs !== undefined)
      return { type: 'converged', running, afterMs: Math.max(0, sinceMs - startMs) };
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
  /** The node that crashed last. */
  #crashed: number | undefined;

  constructor(run: ObservedRun, nodes: number) {
    super(run, 4 * nodes);
    this.#nodes = nodes;
    this.#opinions = new Opinions(nodes);
    this.#indexOf = new Map(run.hosts.map(({ index }) => [`n${index}`, index]));
    for (let node = 0; node < nodes; node++) this.setState(node, NodeState.Informed);
    this.startMs.add(0, undefined);
  }

  protected runningState(): NodeState {
    return NodeState.Informed;
  }

  protected handleEvent(viewer: number, event: DesignEvent): void {
    if (event.type === 'stopped') {
      this.handleAction(viewer, 'crash');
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
    if (node !== this.#crashed) return;
    this.#recordKnowledge(viewer);
    this.countKnown();
  }

  protected override handleAction(
    node: number,
    type: 'crash' | 'pause' | 'resume' | 'restart',
  ): void {
    const wasDown = this.log.latest(node) === NodeState.Down;
    super.handleAction(node, type);
    if (type === 'crash' && !wasDown) this.#follow(node);
    if (type === 'restart' && node === this.#crashed) this.#follow(undefined);
    if (type !== 'crash' && type !== 'restart') return;
    this.#opinions.forget(node, (other) => this.#record(other));
    for (let viewer = 0; viewer < this.#nodes; viewer++) this.#recordKnowledge(viewer);
  }

  protected countKnown(): void {
    const crashed = this.#crashed;
    let [known, running] = [0, 0];
    for (let node = 0; node < this.#nodes; node++) {
      if (!this.isRunning(node)) continue;
      running++;
      if (crashed !== undefined && this.#opinions.of(node, crashed) === ListedAs.Dead) known++;
    }
    this.recordKnown(known, running);
  }

  #follow(crashed: number | undefined): void {
    const { elapsedMs } = this.run;
    this.#crashed = crashed;
    this.startMs.add(elapsedMs, crashed === undefined ? undefined : elapsedMs);
  }

  #recordKnowledge(viewer: number): void {
    const crashed = this.#crashed;
    const opinion = crashed === undefined ? ListedAs.Alive : this.#opinions.of(viewer, crashed);
    this.log.set(this.run.elapsedMs, 3 * this.#nodes + viewer, opinion);
  }

  #record(node: number): void {
    const { elapsedMs } = this.run;
    this.log.set(elapsedMs, this.#nodes + node, this.#opinions.suspectedBy[node]!);
    this.log.set(elapsedMs, 2 * this.#nodes + node, this.#opinions.listedDeadBy[node]!);
  }
}

/** The news is the member list itself: a node knows once it lists everyone. */
class DiscoveryHistory extends MembersHistory {
  constructor(run: ObservedRun, nodes: number) {
    super(run, nodes);
    this.startMs.add(0, 0);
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
