/** Programs that call `joinCluster` in a simulated world, which may be that of another build. */
import { SILENT } from '../../src/core/logger.ts';
import type { JoinClusterOptions } from '../../src/entries/hearsay.ts';
import type { Cluster, World } from '../../src/entries/testing.ts';
import { canReadMap } from '../../src/lab/verify/application/can-read-map.ts';

/** What a program saw when its `joinCluster` call settled. */
export interface JoinOutcome {
  readonly tookMs: number;
  /** The error's code, if it rejected. */
  readonly code: string | undefined;
  readonly keys: number;
  readonly members: readonly string[];
  readonly warnings: readonly string[];
}

type Options = Partial<JoinClusterOptions>;

export const KEYS = 20;

export class JoinStory {
  readonly world: World;
  readonly clusters = new Map<string, Cluster>();
  readonly outcomes = new Map<string, JoinOutcome>();
  readonly #options: Options;

  /** By default, every process but `old0` has that one as its seed. */
  constructor(world: World, options: Options = {}) {
    this.world = world;
    this.#options = options;
  }

  /** Starts members one after another, writes the map, and lets ten seconds pass. */
  async found(members: number, keys = KEYS): Promise<this> {
    for (let i = 0; i < members; i++) this.start(`old${i}`, 20 * i);
    await this.world.until(() => this.outcomes.size === members);
    for (let i = 0; i < keys; i++) void this.clusters.get('old0')!.map.set(`key${i}`, i);
    await this.world.run(10_000);
    return this;
  }

  /** Starts processes within 10 ms, and returns their names. */
  startCrowd(size: number, options: Options = {}): string[] {
    const names = Array.from({ length: size }, (_, i) => `new${i}`);
    names.forEach((name, i) => this.start(name, (10 * i) / size, options));
    return names;
  }

  start(name: string, delayMs = 0, options: Options = {}): void {
    const { ip } = this.world.start(name, async ({ joinCluster, sleep }) => {
      await sleep(1 + delayMs);
      const [fromMs, warnings] = [this.world.elapsedMs, [] as string[]];
      let code: string | undefined;
      const cluster = await joinCluster({
        name,
        seeds: name === 'old0' ? [] : ['old0'],
        bind: `${ip}:7946`,
        insecure: true,
        logger: { ...SILENT, warn: (text) => void warnings.push(text) },
        ...this.#options,
        ...options,
      }).catch((error) => void (code = error.code));
      if (cluster !== undefined) this.clusters.set(name, cluster);
      this.outcomes.set(name, {
        tookMs: this.world.elapsedMs - fromMs,
        code,
        keys: cluster !== undefined && canReadMap(cluster) ? cluster.map.size : 0,
        members: [...(cluster?.members ?? [])].map((member) => member.name),
        warnings: [...warnings],
      });
    });
  }

  /** Runs until these calls have settled. */
  async outcomesOf(names: readonly string[]): Promise<JoinOutcome[]> {
    let settled = 0;
    await this.world.until(() => {
      while (settled < names.length && this.outcomes.has(names[settled]!)) settled++;
      return settled === names.length;
    });
    return names.map((name) => this.outcomes.get(name)!);
  }
}

export function warnsOfData({ warnings }: JoinOutcome): boolean {
  return warnings.some((text) => /state and map|map cannot be read/.test(text));
}
