import { availableParallelism } from 'node:os';
import type { Cluster } from '../../src/entries/hearsay.ts';
import type { CpuModel } from '../../src/sim/cpu/cpu-model.ts';
import { World } from '../../src/sim/testing/world.ts';
import { offerService, PACKED_PROCESSES, startDelayMsOf, watchList } from './packed-member.ts';
import type { Costs, Fleet } from './phases.ts';
import { LOOPBACK, trafficCostsOf } from './simulated-fleet.ts';
import { nameOf, sideOf, tagOf, Views } from './views.ts';

const PORT = 7946;

export interface WorldConditions {
  /** Default: the processes of `PackedFleet`, on as many cores as this machine has. */
  readonly cpu?: CpuModel;
  /** True to start all members in the same instant, instead of on the schedule of `PackedFleet`. */
  readonly startsAtOnce?: boolean;
  /** True for the simulator's default network, instead of loopback. */
  readonly hasLan?: boolean;
}

/** `PackedFleet` in the simulator. */
export class WorldFleet implements Fleet {
  readonly size: number;
  readonly views: Views;
  readonly world: World;
  /** The members whose join has resolved. */
  readonly clusters = new Map<number, Cluster>();
  readonly #traffic: ReturnType<World['counts']['measureTraffic']>;
  readonly #startsAtOnce: boolean;

  constructor(size: number, seed: number, conditions: WorldConditions = {}) {
    this.size = size;
    this.views = new Views(size);
    const { cpu = { cores: availableParallelism(), processes: PACKED_PROCESSES } } = conditions;
    this.world = new World({ seed, cpu, ...(!conditions.hasLan && { network: LOOPBACK }) });
    this.#startsAtOnce = conditions.startsAtOnce ?? false;
    this.#traffic = this.world.counts.measureTraffic();
  }

  get nowMs(): number {
    return this.world.elapsedMs;
  }

  costs(): Costs {
    const { work, workMs } = this.world.counts.cpu!;
    const traffic = trafficCostsOf(this.#traffic, this.size);
    return { ...traffic, cpuMs: workMs, busyMs: workMs, work: { ...work } };
  }

  async sleep(ms: number): Promise<void> {
    await this.world.run(ms);
  }

  async boot(): Promise<void> {
    this.#startMember(0, 0);
    await this.world.until(() => this.clusters.size === 1);
  }

  async start(): Promise<void> {
    for (let member = 1; member < this.size; member++)
      this.#startMember(member, this.#startsAtOnce ? 0 : startDelayMsOf(member, this.size));
  }

  async partition(): Promise<void> {
    const members = Array.from({ length: this.size }, (_, member) => member);
    const sides = [...Map.groupBy(members, sideOf).values()];
    this.world.partition(sides.map((side) => side.map(nameOf)));
  }

  async heal(): Promise<void> {
    this.world.heal();
  }

  changeTags(version: 0 | 1 = 1): void {
    for (const [member, cluster] of this.clusters)
      cluster.setTags({ text: tagOf(member, version) });
  }

  offerServices(): void {
    for (const cluster of this.clusters.values()) offerService(cluster);
  }

  #startMember(member: number, delayMs: number): void {
    const name = nameOf(member);
    const { ip } = this.world.start(name, async (io) => {
      await io.sleep(delayMs);
      const cluster = await io.joinCluster({
        name,
        bind: `${ip}:${PORT}`,
        seeds: member === 0 ? [] : [`${nameOf(0)}:${PORT}`],
        insecure: true, // The CPU model charges for encryption anyway.
        retry: true,
        tags: { text: tagOf(member, 0) },
      });
      this.clusters.set(member, cluster);
      watchList(cluster, (...change) => this.views.setListed(member, ...change));
    });
  }
}
