/** Simulated processes that count in the map under a lock. */
import type { DiscoveryOptions } from '../../src/cluster/options/join-cluster-options.ts';
import { SILENT } from '../../src/core/logger.ts';
import { memoryReferee, World, type Cluster } from '../../src/entries/testing.ts';
import type { Referee } from '../../src/entries/hearsay.ts';

export class LockCrowd {
  readonly world = new World({ seed: 1 });
  readonly names: string[] = [];
  /** The latest instance of each process. */
  readonly nodes: Record<string, Cluster> = {};
  /** Number of requests to the referee. */
  requests = 0;
  lastError = '';
  readonly #options: DiscoveryOptions;
  readonly #store: Referee | undefined;
  readonly #running = new Set<string>();
  readonly #cutOff = new Set<string>();
  #record = '{}';
  #counted = 0;

  /** Voters have fixed addresses. With a referee, discovery lists the running processes. */
  static async start(decider: 'voters' | 'referee', size: number, options: DiscoveryOptions = {}) {
    const seeds = Array.from({ length: size }, (_, i) => `10.0.0.${i + 1}`);
    const crowd = new LockCrowd(decider, decider === 'voters' ? { seeds, ...options } : options);
    for (let i = 0; i < size; i++) crowd.#start({});
    await crowd.world.run(26_000);
    return crowd;
  }

  private constructor(decider: 'voters' | 'referee', options: DiscoveryOptions) {
    this.#options = options;
    this.#store = decider === 'referee' ? memoryReferee() : undefined;
  }

  get leader(): string {
    const running = Object.values(this.nodes).filter(({ phase }) => phase === 'running');
    return running.map(({ lockStatus }) => lockStatus.leader).find(Boolean)!;
  }

  /** The processes that the referee's record names. */
  get copies(): string[] {
    const { ledger } = JSON.parse(this.#record) as { ledger: { copies: { address: string }[] } };
    const nameAt = (address: string) =>
      this.names.find((name) => this.nodes[name]!.self.address === address)!;
    return ledger.copies.map(({ address }) => nameAt(address));
  }

  /** Starts a process on a new machine, and returns its name. */
  async add(options: DiscoveryOptions = {}): Promise<string> {
    const name = this.#start(options);
    await this.world.until(() => name in this.nodes);
    await this.world.run(3000);
    return name;
  }

  async restart(name: string, options?: { saved: 'wiped' }): Promise<string> {
    const before = this.nodes[name];
    this.world.restart(name, options);
    await this.world.until(() => this.nodes[name] !== before);
    await this.world.run(3000);
    return name;
  }

  /** Cuts processes off from the referee for good, and runs for a while. */
  async cutOffReferee(names: readonly string[], runMs: number): Promise<void> {
    for (const name of names) this.#cutOff.add(name);
    await this.world.run(runMs);
  }

  /** Returns `counted` or the code of the error, for each attempt. */
  async count(name: string, times = 1): Promise<string[]> {
    const [node, outcomes] = [this.nodes[name]!, [] as string[]];
    const durable = this.#options.dataDir !== undefined;
    const add = () => node.map.set('count', (node.map.get<number>('count') ?? 0) + 1, { durable });
    for (let i = 0; i < times; i++) {
      const outcome = node.lock('count', { timeoutMs: 20_000 }, add).then(
        () => (this.#counted++, 'counted'),
        ({ code, message }) => ((this.lastError = message), code),
      );
      outcomes.push(await this.world.until(outcome));
    }
    return outcomes;
  }

  /** The number of confirmed increments that a process lacks. */
  lost(name: string): number {
    return Math.max(0, this.#counted - this.nodes[name]!.map.get<number>('count')!);
  }

  #start(options: DiscoveryOptions): string {
    const name = `p${this.names.length}`;
    this.names.push(name);
    this.world.start(name, async ({ joinCluster, signal }) => {
      this.#running.add(name);
      signal.addEventListener('abort', () => this.#running.delete(name));
      const own = this.#store && { referee: this.#linkOf(name), seeds: () => [...this.#running] };
      const all = { name, logger: SILENT, retry: true, ...own, ...this.#options, ...options };
      this.nodes[name] = await joinCluster(all);
      await this.nodes[name].closed;
      this.#running.delete(name);
    });
    return name;
  }

  #linkOf(name: string): Referee {
    const reach = (): Referee => {
      if (this.#cutOff.has(name)) throw new Error('the referee is unreachable');
      this.requests++;
      return this.#store!;
    };
    return {
      read: async (request) => reach().read(request),
      replace: async (request) => {
        const answer = await reach().replace(request);
        this.#record = answer.record?.text ?? this.#record;
        return answer;
      },
    };
  }
}
