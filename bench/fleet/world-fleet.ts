import { availableParallelism } from 'node:os';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { World } from '../../src/sim/testing/world.ts';
import { offerService, PACKED_PROCESSES, startDelayMsOf, watchList } from './packed-member.ts';
import type { Costs, Fleet } from './phases.ts';
import { LOOPBACK, trafficCostsOf } from './simulated-fleet.ts';
import { nameOf, sideOf, tagOf, Views } from './views.ts';

const PORT = 7946;

/** `PackedFleet` in the simulator, with the same processes on as many cores as this machine has. */
export class WorldFleet implements Fleet {
  readonly size: number;
  readonly views: Views;
  readonly #world: World;
  readonly #traffic: ReturnType<World['counts']['measureTraffic']>;
  readonly #clusters = new Map<number, Cluster>();

  constructor(size: number, seed: number) {
    this.size = size;
    this.views = new Views(size);
    const cpu = { cores: availableParallelism(), processes: PACKED_PROCESSES };
    this.#world = new World({ seed, cpu, network: LOOPBACK });
    this.#traffic = this.#world.counts.measureTraffic();
  }

  get nowMs(): number {
    return this.#world.elapsedMs;
  }

  costs(): Costs {
    const { work, workMs } = this.#world.counts.cpu!;
    const traffic = trafficCostsOf(this.#traffic, this.size);
    return { ...traffic, cpuMs: workMs, busyMs: workMs, work: { ...work } };
  }

  async sleep(ms: number): Promise<void> {
    await this.#world.run(ms);
  }

  async boot(): Promise<void> {
    this.#startMember(0, 0);
    await this.#world.until(() => this.#clusters.size === 1);
  }

  async start(): Promise<void> {
    for (let member = 1; member < this.size; member++)
      this.#startMember(member, startDelayMsOf(member, this.size));
  }

  async partition(): Promise<void> {
    const members = Array.from({ length: this.size }, (_, member) => member);
    const sides = [...Map.groupBy(members, sideOf).values()];
    this.#world.partition(sides.map((side) => side.map(nameOf)));
  }

  async heal(): Promise<void> {
    this.#world.heal();
  }

  changeTags(): void {
    for (const [member, cluster] of this.#clusters) cluster.setTags({ text: tagOf(member, 1) });
  }

  offerServices(): void {
    for (const cluster of this.#clusters.values()) offerService(cluster);
  }

  #startMember(member: number, delayMs: number): void {
    const name = nameOf(member);
    const { ip } = this.#world.start(name, async (io) => {
      await io.sleep(delayMs);
      const cluster = await io.joinCluster({
        name,
        bind: `${ip}:${PORT}`,
        seeds: member === 0 ? [] : [`${nameOf(0)}:${PORT}`],
        insecure: true, // The CPU model charges for encryption anyway.
        retry: true,
        tags: { text: tagOf(member, 0) },
      });
      this.#clusters.set(member, cluster);
      watchList(cluster, (...change) => this.views.setListed(member, ...change));
    });
  }
}
