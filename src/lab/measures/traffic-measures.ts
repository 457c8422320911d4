import type { Peer } from '../../core/index.ts';
import type { HearsayMessage } from '../../cluster/protocol/features.ts';
import type { MessageObserver } from '../../sim/engine/world.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { clusterSize } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { copyMeasures, EventRecorder } from './event-receipts.ts';

/** Messages of one type that all nodes sent. */
export interface MessageTotal {
  readonly count: number;
  /** Includes envelopes. */
  readonly bytes: number;
}

/** Measures what the nodes send: messages, bytes and the copies of each event, and CPU time. */
export class TrafficMeasures implements MessageObserver {
  readonly events: EventRecorder;
  readonly #run: ObservedRun;
  /** A node and those that replace it count as one. */
  readonly #size: number;
  /** False if only a `throttle` starts the charging, so that it misses a part of the run. */
  readonly #hasCpu: boolean;
  /** Zone of each node; undefined if there are no zones. */
  readonly #zones: readonly (string | undefined)[] | undefined;
  /** Sent bytes with envelopes, without TCP handshakes. */
  #bytesBetweenZones = 0;
  readonly #traffic: ReturnType<ObservedRun['measureTraffic']>;
  readonly #totals = new Map<string, { count: number; bytes: number }>();
  /** Mean of the running nodes, before the first change. */
  #calmBytesPerSecond: number | undefined;

  constructor(run: ObservedRun, scenario: Scenario) {
    this.#run = run;
    this.#size = clusterSize(scenario);
    this.#hasCpu = scenario.cpu !== undefined;
    const zones = typeof scenario.nodes === 'number' ? [] : scenario.nodes.map(({ zone }) => zone);
    this.#zones = new Set(zones).size > 1 ? zones : undefined;
    this.#traffic = run.measureTraffic();
    this.events = new EventRecorder(run.hosts.length, scenario.design);
    // Stop just short of the change, which adds its own traffic and may add or remove nodes.
    const calmMs = 0.9999 * firstChangeMs(scenario);
    // The first half of this time belongs to the start of the cluster.
    run.at(calmMs / 2, () => {
      const before = this.#bytesOfAll;
      run.at(calmMs, () => {
        const running = run.hosts.filter(({ isUp }) => isUp).length;
        const seconds = calmMs / 2000;
        this.#calmBytesPerSecond = (this.#bytesOfAll - before) / running / seconds;
      });
    });
  }

  handleSend(message: unknown, bytes: number, node: number, _to: Peer, receiver: number): void {
    const { type } = message as HearsayMessage;
    let total = this.#totals.get(type);
    if (total === undefined) this.#totals.set(type, (total = { count: 0, bytes: 0 }));
    total.count++;
    total.bytes += bytes;
    if (receiver >= 0 && this.#zones?.[node] !== this.#zones?.[receiver])
      this.#bytesBetweenZones += bytes;
  }

  handleReceipt(node: number, sender: number, message: unknown): void {
    this.events.handleMessage(node, sender, message, this.#run.elapsedMs);
  }

  /** The type with the most bytes comes first. */
  get totals(): Readonly<Record<string, MessageTotal>> {
    return Object.fromEntries([...this.#totals].toSorted(([, a], [, b]) => b.bytes - a.bytes));
  }

  get measures(): Readonly<Record<string, number>> {
    const { cpu, elapsedMs, hosts } = this.#run;
    const seconds = elapsedMs / 1000;
    const messages = hosts.map(({ index }) => this.#traffic.messagesOf(index) / seconds);
    const bytes = hosts.map(({ index }) => this.#traffic.bytesOf(index) / seconds);
    const probes = (this.#totals.get('ping')?.count ?? 0) + (this.#totals.get('ack')?.count ?? 0);
    const perNode = (all: readonly number[]): number => all.reduce((a, b) => a + b, 0) / this.#size;
    return {
      ...copyMeasures(this.events.events),
      ...(probes > 0 && { probesPerNodePerSecond: probes / this.#size / seconds }),
      messagesPerNodePerSecond: perNode(messages),
      messagesPerSecondMax: messages.reduce((a, b) => Math.max(a, b), 0),
      bytesPerNodePerSecond: perNode(bytes),
      bytesPerSecondMax: bytes.reduce((a, b) => Math.max(a, b), 0),
      ...(this.#hasCpu && cpu && { cpuMsPerNodePerSecond: cpu.workMs / this.#size / seconds }),
      ...(this.#zones &&
        this.#totals.size > 0 && {
          bytesBetweenZonesPerSecond: this.#bytesBetweenZones / seconds,
        }),
      ...(this.#calmBytesPerSecond !== undefined && {
        calmBytesPerNodePerSecond: this.#calmBytesPerSecond,
      }),
    };
  }

  get #bytesOfAll(): number {
    return this.#run.hosts.reduce((sum, { index }) => sum + this.#traffic.bytesOf(index), 0);
  }
}

/** Time of the first fault, command or later start of a node. */
function firstChangeMs({ faults, nodes, untilMs }: Scenario): number {
  const starts = typeof nodes === 'number' ? [] : nodes.map(({ atMs = 0 }) => atMs);
  return [...starts, ...faults.map(({ atMs }) => atMs)]
    .filter((atMs) => atMs > 0)
    .reduce((a, b) => Math.min(a, b), untilMs);
}
