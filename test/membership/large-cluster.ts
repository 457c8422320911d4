/** A simulated cluster that starts with full member lists, for tests and benchmarks of scale. */
import type { HearsayConfig, HearsayEvent } from '../../src/entries/designs/hearsay.ts';
import { hearsayAdapter } from '../../src/lab/systems/hearsay.ts';
import type { HearsaySimulation } from '../../src/lab/systems/hearsay-simulation.ts';
import { addressOf, LATENCY_DEFAULT, Simulation } from '../../src/entries/sim.ts';

interface LargeClusterOptions {
  readonly seed?: number;
  readonly loss?: number;
  /** Nodes of each zone: the first ones have the tag `zone=z0`, and so on. Default: no tags. */
  readonly zoneSize?: number;
  readonly config?: Partial<HearsayConfig>;
}

export class LargeCluster {
  readonly simulation: HearsaySimulation;
  readonly names: readonly string[];
  /** Bytes of messages and envelopes sent to other zones, without TCP handshakes. */
  bytesBetweenZones = 0;

  constructor(nodes: number, { seed = 1, loss = 0, zoneSize, config }: LargeClusterOptions = {}) {
    const network = { latency: LATENCY_DEFAULT, loss };
    this.simulation = new Simulation({ design: hearsayAdapter.design, seed, network });
    this.names = Array.from({ length: nodes }, (_, node) => `n${node}`);
    const zoneOf = (node: number) => `z${Math.floor(node / zoneSize!)}`;
    for (const [node, name] of this.names.entries()) {
      const hearsay = { ...(zoneSize && { tags: { zone: zoneOf(node) } }), ...config };
      this.simulation.add(name, hearsayAdapter.config(name, [], { hearsay }));
    }
    hearsayAdapter.introduce(this.simulation.hosts);
    if (zoneSize === undefined) return;
    const zones = new Map(this.names.map((_, node) => [addressOf(node), zoneOf(node)]));
    this.simulation.observeMessages({
      handleSend: (_message, bytes, node, to) => {
        const zone = zones.get(this.simulation.book.addressOf(to));
        if (zone !== zoneOf(node)) this.bytesBetweenZones += bytes;
      },
      handleReceipt() {},
    });
  }

  /** Runs until the nodes have emitted `count` events of a type. Returns the time, or Infinity. */
  timeOf(type: HearsayEvent['type'], count: number): number {
    const { simulation } = this;
    const fromMs = simulation.elapsedMs;
    let seen = 0;
    const stop = simulation.on((_host, event) => void (event.type === type && seen++));
    const isDone = simulation.runUntil(() => seen >= count, 120_000);
    stop();
    return isDone ? simulation.elapsedMs - fromMs : Infinity;
  }

  /** Stops these nodes. Returns the time until all others know. */
  fail(names: readonly string[], type: 'crash' | 'power-off' = 'crash'): number {
    for (const node of names) this.simulation.apply({ type, node });
    return this.timeOf('member-failed', names.length * this.running.length);
  }

  get running() {
    return this.simulation.hosts.filter(({ isUp }) => isUp);
  }

  /** Gives these nodes 80 % loss, or no input for 20 s of every 40 s, until this time. */
  halfBreak(names: readonly string[], fault: 'lossy' | 'deaf', untilMs: number): void {
    const { simulation } = this;
    for (const node of fault === 'lossy' ? names : []) {
      simulation.apply({ type: 'loss', node, loss: 0.8 });
      simulation.schedule(untilMs, { type: 'loss', node, loss: 0 });
    }
    if (fault !== 'deaf') return;
    for (let atMs = simulation.elapsedMs; atMs < untilMs; atMs += 40_000) {
      simulation.schedule(atMs, { type: 'one-way-cut', from: this.names, to: names });
      simulation.schedule(atMs + 20_000, { type: 'heal' });
    }
  }

  /** Names of the members that a node lists as live and sound. */
  soundAt(name: string): string[] {
    return [...this.simulation.host(name).protocol.allMembers()]
      .filter(({ status, quality }) => quality === 'sound' && ['alive', 'suspect'].includes(status))
      .map((member) => member.name);
  }
}
