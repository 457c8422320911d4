import { expect, test } from 'vitest';
import { Heartbeats } from './heartbeats.ts';

const A = '10.0.0.1:7000';
const B = '10.0.0.2:7000';
const C = '10.0.0.3:7000';

/** Cluster of which A answers once in a second. B and C can stop. */
class TestCluster {
  readonly heartbeats = new Heartbeats();
  readonly #beats = new Map([A, B, C].map((address) => [address, 1000]));
  #now = 0;

  run(seconds: number, ...stopped: readonly string[]): string {
    for (let i = 0; i < seconds; i++) {
      for (const [address, beat] of this.#beats)
        if (!stopped.includes(address)) this.#beats.set(address, beat + 1);
      this.#now += 1000;
      this.ask(A);
    }
    return this.status;
  }

  /** The process that observes is paused, or A does not answer. */
  pause(seconds: number): void {
    this.#now += seconds * 1000;
  }

  ask(from: string): void {
    const states = [...this.#beats].map(([address, heartbeat]) => ({
      address,
      generation: 1_800_000_000,
      heartbeat,
      facts: {},
    }));
    this.heartbeats.apply({ from, states }, this.#now);
  }

  get status(): string {
    return [A, B, C].map((address) => this.heartbeats.statusOf(address) ?? 'unknown').join(' ');
  }
}

test('a node is alive after its first new heartbeat, or dead after 5 s without one', () => {
  const cluster = new TestCluster();
  expect(cluster.run(1, C)).toBe('alive unknown unknown');
  expect(cluster.run(1, C)).toBe('alive alive unknown');
  expect(cluster.run(3, C)).toBe('alive alive unknown');
  expect(cluster.run(1, C)).toBe('alive alive dead');
  expect(cluster.run(1)).toBe('alive alive alive');
});

test('a node is dead after about 18 s without a heartbeat', () => {
  const cluster = new TestCluster();
  cluster.run(1000);
  expect(cluster.run(18, B)).toBe('alive alive alive');
  expect(cluster.run(1, B)).toBe('alive dead alive');
});

test('a pause of the answering node or of the observer makes no other node look dead', () => {
  const cluster = new TestCluster();
  cluster.run(100);
  cluster.pause(60);
  expect(cluster.run(1, B, C)).toBe('alive alive alive');
  for (let i = 0; i < 60; i++) expect(cluster.run(1, A, B, C)).toBe('alive alive alive');
});
