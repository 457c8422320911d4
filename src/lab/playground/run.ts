import type { Counters } from '../../sim/counters.ts';
import type { SteeredRun } from '../../sim/scenario/scenario-design.ts';
import { faultsOf, type Action, type Click } from './clicks.ts';
import { historyOf, type NodeHistory } from './node-history.ts';
import { PLAYGROUND_DESIGNS } from './designs.ts';
import { sceneOf } from './scenes.ts';
import { record, type Recording } from './recording.ts';
import type { RunStatus } from './run-status.ts';
import { scenarioFileOf, scenarioOf } from './scenario.ts';
import type { PlaygroundSettings } from './settings.ts';

/**
 * A run of the playground. It advances on request, takes clicks, and shows any moment so far.
 *
 * Equal settings and clicks give equal runs.
 */
export class PlaygroundRun {
  readonly settings: PlaygroundSettings;
  readonly #build: string;
  readonly #clicks: Click[];
  readonly #run: SteeredRun;
  readonly #history: NodeHistory;
  #elapsedMs = 0;
  #recording: Recording = {};

  /** @param clicks in the order in which they were made; they can lie in the future */
  constructor(settings: PlaygroundSettings, clicks: readonly Click[] = [], build = '') {
    this.settings = settings;
    this.#build = build;
    this.#clicks = [...clicks];
    const scenario = scenarioOf(settings, clicks, 0, build);
    this.#run = PLAYGROUND_DESIGNS[scenario.design]!.open(scenario);
    sceneOf(settings).prepare?.(this.#run.observed);
    this.#history = historyOf(settings, this.#run.observed);
    for (const click of clicks) this.#history.watch(click);
  }

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  get clicks(): readonly Click[] {
    return this.#clicks;
  }

  /** Hash over everything that happened up to `elapsedMs`. */
  get traceHash(): string {
    return this.#run.outcome.traceHash;
  }

  /** Packets and bytes sent so far, among others. */
  get counters(): Readonly<Counters> {
    return this.#run.outcome.counters;
  }

  /** Time since which all running nodes know; undefined if they do not. */
  get allKnowSinceMs(): number | undefined {
    return this.#history.allKnowSinceMs;
  }

  /** True if a running node was suspected. */
  get hasFalseSuspicion(): boolean {
    return this.#history.hasFalseSuspicion;
  }

  /** The run up to a time as a scenario file: JSON for `hearsay sim run`. */
  scenarioFile(untilMs: number): object {
    return scenarioFileOf(this.settings, this.#clicks, untilMs, this.#build);
  }

  /** Simulates up to a time in whole milliseconds after the start. */
  advanceTo(atMs: number): void {
    if (atMs < this.#elapsedMs) return;
    this.#run.runUntil(atMs);
    this.#elapsedMs = atMs;
  }

  /** Does something to the cluster, one millisecond after `elapsedMs`. The run advances to it. */
  act(action: Action): Click {
    const click: Click = { ...action, atMs: this.#elapsedMs + 1 };
    for (const fault of faultsOf(click)) this.#run.add(fault);
    this.#clicks.push(click);
    this.#history.watch(click);
    this.#recording.readings?.sampleAt(click.atMs);
    this.advanceTo(click.atMs);
    return click;
  }

  /** Length of the arrays for `frameAt`: the number of nodes, or four times that in `members`. */
  get frameLength(): number {
    return this.#history.size;
  }

  /**
   * Writes the `NodeState` of all nodes at a time up to `elapsedMs`. In `members` follow the number
   * of others that suspect each node, and the number that list it as dead, and how each node lists
   * the crashed node that it knows least about (`ListedAs`).
   */
  frameAt(atMs: number, into: Uint16Array): void {
    into.set(this.#history.valuesAt(atMs));
  }

  /**
   * Number of running nodes that know the news at a time. In `members` these are the nodes that
   * have no crash left to detect, while a crashed node is down.
   */
  knownAt(atMs: number): number {
    return this.#history.known.at(atMs);
  }

  /** Each change of `knownAt` so far, with its exact time. */
  get knownChanges(): readonly (readonly [atMs: number, known: number])[] {
    return this.#history.known.changes;
  }

  /** @param isOver true if the run ends at this time */
  statusAt(atMs: number, isOver = false): RunStatus {
    return this.#history.statusAt(atMs, isOver);
  }

  /** Records messages, events and member lists. Call it once, before the run advances. */
  record(): Recording {
    this.#recording = record(this.#run.observed, this.settings);
    for (const { atMs } of this.#clicks) this.#recording.readings?.sampleAt(atMs);
    return this.#recording;
  }
}
