/** A simulated service whose members get new names with each deploy. One member stays. */
import {
  World,
  type Cluster,
  type Io,
  type JoinClusterOptions,
} from '../../src/entries/testing.ts';

export const PODS = ['m0', 'm1', 'm2'];
const USERS_PER_POD = 100;
/** Saves most of the time of a long run. */
export const SLOW_PROBES = { probeIntervalMs: 10_000, reconnectIntervalMs: 60_000 };

export class Deploys {
  readonly world = new World({}, { bury: true, snapshotEveryMs: 3_600_000 });
  /** What the member that stays has seen go wrong. */
  readonly faults = { missingKeys: 0, missingEvents: 0, repeatedEvents: 0, failedCalls: 0 };
  count = 0;
  base!: Cluster;
  readonly #tuning: NonNullable<JoinClusterOptions['tuning']>;
  readonly #pods = new Map<string, Cluster>();
  /** Publishers of this deploy whose event has arrived. */
  readonly #heard = new Set<string>();

  constructor(tuning: JoinClusterOptions['tuning'] = {}) {
    this.#tuning = tuning;
    this.world.start('base', async (io) => this.#runBase(io));
  }

  /** The members that run. */
  get nodes(): Cluster[] {
    return [this.base, ...this.#pods.values()];
  }

  /** Replaces all other members: one by a crash, the others after they have left. */
  async deploy(thenMs: number): Promise<void> {
    const { world } = this;
    await world.until(() => this.base !== undefined);
    const endMs = world.elapsedMs + thenMs;
    this.count++;
    this.#heard.clear();
    for (const machine of PODS) {
      const old = this.#pods.get(machine);
      if (old === undefined) world.start(machine, async (io) => this.#runPod(io));
      else {
        if (machine !== PODS[0]) await world.until(old.leave());
        world.restart(machine);
      }
      await world.until(() => this.#pods.get(machine) !== old);
    }
    await world.run(endMs - world.elapsedMs);
    await this.#check();
  }

  /** Always has the same length, because values are made of it. */
  get #label(): string {
    return `${this.count}`.padStart(3, '0');
  }

  async #runBase({ joinCluster }: Io): Promise<void> {
    const node = await joinCluster({ name: 'base', tuning: this.#tuning });
    node.topic<number>('started').on(({ type, origin, value }) => {
      if (type !== 'event') return;
      if (value !== this.count || this.#heard.has(origin)) this.faults.repeatedEvents++;
      else this.#heard.add(origin);
    });
    node.ring('users').on('moved', () => {});
    this.base = node;
  }

  async #runPod({ joinCluster, name: machine }: Io): Promise<void> {
    const name = `${machine}-${this.#label}`;
    const node = await joinCluster({ name, seeds: ['base'], tuning: this.#tuning });
    for (let i = 0; i < USERS_PER_POD; i++) node.state.set(`users/${name}-${i}`, { since: i });
    node.state.set('routes', name.repeat(1000));
    node.answer('name', () => name);
    node.receive('name', () => name);
    await node.topic('started').publish(this.count);
    this.#pods.set(machine, node);
  }

  async #check(): Promise<void> {
    const { base, faults, world } = this;
    const keys = [...base.everywhere.entries()].length;
    faults.missingKeys += PODS.length * (USERS_PER_POD + 1) - keys;
    faults.missingEvents += PODS.length - this.#heard.size;
    const job = { voters: ['base'], due: base.wallMs };
    const calls: (() => Promise<unknown>)[] = [
      async () => base.map.set('deploy', this.#label.repeat(1000), { replicas: PODS.length }),
      async () => base.runOnce(`report/${this.count}`, job, () => {}),
      async () => base.query('name').result,
      ...[...this.#pods.values()].map((pod) => async () => base.send(pod.name, 'name')),
    ];
    for (const call of calls) await world.until(call()).catch(() => faults.failedCalls++);
  }
}
