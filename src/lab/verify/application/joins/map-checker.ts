/**
 * Checks when a process may read the map: never as empty while it can know better, and always in
 * the end unless a seed has failed for good or none runs. No warning excuses an empty map.
 */
import { canReadMap } from '../can-read-map.ts';
import type { WorldRun } from '../world-run.ts';
import type { Disturbances } from './disturbances.ts';
import type { Joiner } from './joiner.ts';

export class MapChecker {
  readonly #run: WorldRun;
  readonly #joiners: readonly Joiner[];
  readonly #disturbances: Disturbances;
  /** Undefined until the first members have the data. */
  readonly #holdsMap: (joiner: Joiner) => boolean | undefined;
  /** The processes that have opened a map without the data. Others may copy that from them. */
  readonly #founders: Joiner[] = [];

  constructor(
    run: WorldRun,
    joiners: readonly Joiner[],
    disturbances: Disturbances,
    holdsMap: (joiner: Joiner) => boolean | undefined,
  ) {
    this.#run = run;
    this.#joiners = joiners;
    this.#disturbances = disturbances;
    this.#holdsMap = holdsMap;
  }

  /** Members whose map must still open, or fill. */
  get pending(): Joiner[] {
    return this.#members.filter((one) => {
      const seeds = this.#members.filter((seed) => seed !== one && one.seeds.includes(seed.name));
      if (canReadMap(one.cluster!))
        return this.#holdsMap(one) === false && seeds.some((seed) => this.#holdsMap(seed));
      const isOff = (seed: string): boolean =>
        this.#disturbances.staysOff(seed) || this.#hasLeftUnseen(seed, one);
      const hasSeed = seeds.length > 0 || one.seeds.includes(one.name);
      return (hasSeed && !one.seeds.some(isOff)) || seeds.some((seed) => canReadMap(seed.cluster!));
    });
  }

  /** Call it when `synced` resolves. */
  handleOpened(at: Joiner): void {
    if (!at.isRunning || this.#holdsMap(at) !== false) return;
    const hasSource = this.#founders.some(({ stopMs }) => stopMs > at.startMs);
    this.#founders.push(at);
    if (at.seeds.length === 0 || at.acceptsEmptyMap)
      return this.#run.mark('empty map: allowed by its options');
    if (hasSource) return this.#run.mark('empty map: another process had started a new cluster');
    const evidence = this.#listedHolder(at) ?? this.#dialingHolder(at) ?? this.#lackOfSeeds(at);
    if (evidence === undefined) return this.#run.mark('empty map: no holder within reach');
    this.#run.report('empty-map', at, `can read the map without its keys, although ${evidence}`);
  }

  /** Call it long after the last fault. */
  checkEnd(): void {
    for (const one of this.pending) {
      const text = canReadMap(one.cluster!)
        ? 'still lacks the map, although one of its seeds has it'
        : 'still cannot read the map, although it can tell where the map is';
      this.#run.report('no-hang', one, text);
    }
  }

  get #members(): Joiner[] {
    return this.#joiners.filter(({ isMember }) => isMember);
  }

  get #holders(): Joiner[] {
    return this.#members.filter((one) => this.#holdsMap(one));
  }

  /** To a process that never saw it alive, a seed that has left looks like a crashed one. */
  #hasLeftUnseen(seed: string, by: Joiner): boolean {
    const last = this.#joiners.findLast(({ name }) => name === seed);
    return last?.cluster !== undefined && !last.isRunning && !by.met.has(last.cluster.self.nodeId);
  }

  /** A firewall that rejects looks like a machine without a process. */
  #listedHolder(at: Joiner): string | undefined {
    if (this.#disturbances.haveRejected(at.startMs, this.#run.now())) return undefined;
    const seed = this.#holders.find(
      ({ name, startMs }) => at.seeds.includes(name) && startMs < at.startMs,
    );
    return seed && `its seed ${seed.name} is running and has them`;
  }

  #lackOfSeeds(at: Joiner): string | undefined {
    const hasSeed = this.#joiners.some(
      ({ name, stopMs }) => at.seeds.includes(name) && stopMs > at.startMs,
    );
    const [holder] = this.#holders;
    if (hasSeed || holder === undefined || at.blindUntilMs > 0) return undefined;
    return `no seed has run since its start, and ${holder.name} has them`;
  }

  /** A member that no list shows has to dial the restarted seeds itself. */
  #dialingHolder(at: Joiner): string | undefined {
    const now = this.#run.now();
    const isSpared = (one: Joiner): boolean => this.#disturbances.spare(one, at.startMs, now);
    const canDial = (one: Joiner): boolean =>
      isSpared(one) && !this.#disturbances.starve(one, at.startMs, now);
    const holder = this.#holders.find(
      (one) => one.seeds.includes(at.name) && one.joinedMs < at.startMs && canDial(one),
    );
    if (holder === undefined || !isSpared(at)) return undefined;
    return `${holder.name} has them, and could reach it as a seed`;
  }
}
