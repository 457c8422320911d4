/**
 * Checks what `joinCluster` resolves with: the running members, their state and the map, or else a
 * warning. Only a process that had no way to know about the data may silently lack it.
 */
import type { NodeId } from '../../../../core/index.ts';
import { hasKey } from '../has-key.ts';
import type { WorldRun } from '../world-run.ts';
import type { Disturbances } from './disturbances.ts';
import type { Joiner } from './joiner.ts';

/** The key in a writer's own state. */
export const STATE_KEY = 'shard';

interface Write {
  readonly writer: Joiner;
  readonly keys: readonly string[];
}

interface Listing {
  readonly holder: Joiner;
  readonly atMs: number;
}

export class HandoverChecker {
  readonly #run: WorldRun;
  readonly #joiners: readonly Joiner[];
  readonly #disturbances: Disturbances;
  readonly #writes: Write[] = [];
  /** The writes that all members had when the mass start began. */
  #data: readonly Write[] = [];
  /** Members that have the whole map, the running members and their state, and since when. */
  readonly #holders = new Map<Joiner, number>();
  /** For each instance, the holders that have listed it. */
  readonly #listings = new Map<NodeId, Listing[]>();

  constructor(run: WorldRun, joiners: readonly Joiner[], disturbances: Disturbances) {
    this.#run = run;
    this.#joiners = joiners;
    this.#disturbances = disturbances;
  }

  noteWrite(writer: Joiner, keys: readonly string[]): void {
    this.#writes.push({ writer, keys });
  }

  /** Call it before a process starts. */
  noteStart(): void {
    if (this.#data.length > 0) return;
    const members = this.#joiners.filter(({ isMember }) => isMember);
    this.#data = this.#writes.filter((write) =>
      members.every((member) => hasKeys(member, write) && hasState(member, write)),
    );
    for (const member of members) this.#isHolder(member);
  }

  noteListed(by: Joiner, nodeId: NodeId): void {
    if (!this.#isHolder(by)) return;
    const listings = this.#listings.get(nodeId) ?? [];
    this.#listings.set(nodeId, listings);
    listings.push({ holder: by, atMs: this.#run.now() });
  }

  handleResolved(at: Joiner): void {
    if (this.#data.length === 0) return;
    const missing = this.#isHolder(at) ? undefined : this.#missing(at);
    if (at.warning !== undefined) {
      this.#markJoin(`warned: data ${at.warning}`);
      this.checkWarning(at);
    } else if (missing === undefined) {
      this.#markJoin('complete');
    } else if (at.seeds.length === 0) {
      this.#markJoin('excused: has no seeds');
    } else {
      const evidence = this.#evidence(at);
      if (evidence === undefined) return this.#markJoin('excused: met no holder of the data');
      const text = `joinCluster resolved without ${missing} or a warning, although ${evidence}`;
      const check = this.#holdsMap(at) ? 'missing-member' : 'missing-map';
      this.#markJoin('silently incomplete');
      this.#run.report(at.isCancelled ? 'cancelled-join' : check, at, text);
    }
  }

  handleRejected(at: Joiner, code: string): void {
    this.#markJoin(`rejected: ${code}`);
    if (code === 'ABORTED' && at.isCancelled) return;
    const seed = this.#reachableSeed(at);
    if (seed === undefined) return;
    const isSlow = this.#disturbances.slowDown([at, seed], at.startMs, this.#run.now());
    if (code === 'JOIN_TIMEOUT' && isSlow) return this.#run.mark('timeout excused: short of CPU');
    const text = `joinCluster rejected with ${code}, although its seed ${seed.name} was reachable`;
    this.#run.report('failed-join', at, text);
  }

  /** Overloads cause many timeouts and warnings, which must not hide those of other runs. */
  #markJoin(outcome: string): void {
    this.#run.mark(`${this.#disturbances.hasOverloads ? 'overloaded ' : ''}join ${outcome}`);
  }

  /** Undefined until all first members have the data. */
  holdsData(member: Joiner): boolean | undefined {
    return this.#data.length > 0 ? this.#holdsMap(member) : undefined;
  }

  /** Call it for a warning that comes after the join has resolved. */
  checkWarning(at: Joiner): void {
    if (at.warning !== 'missing' || this.#data.length === 0) return;
    if (this.#missing(at) !== undefined) return;
    this.#run.report('false-warning', at, 'warned that it lacks the state and map, but has both');
  }

  #missing(at: Joiner): string | undefined {
    if (!this.#holdsMap(at)) return this.#hasSomeKey(at) ? 'part of the map' : 'the map';
    const now = this.#run.now();
    const listed = at.cluster!.members.all();
    for (const write of this.#data) {
      const { name, cluster } = write.writer;
      if (!this.#disturbances.spare(write.writer, 0, now)) continue;
      const member = listed.find(({ nodeId }) => nodeId === cluster!.self.nodeId);
      // A process that was isolated declares healthy members dead, and may pass that on.
      // A member without enough CPU time to answer fails like a paused one.
      const mayFail =
        this.#disturbances.haveBegun(now) || this.#disturbances.throttle(write.writer, 0, now);
      if (member?.status === 'dead' && mayFail) continue;
      if (member === undefined || member.status === 'dead') return `the running member ${name}`;
      if (!hasState(at, write)) return `the state of ${name}`;
    }
    return undefined;
  }

  /** Returns why the process could know that the data exists. */
  #evidence(at: Joiner): string | undefined {
    // A seed that is ready without the data looks like any other. It may answer first, and may
    // have picked up some keys by then.
    const unfilled = [...this.#seedsOf(at), ...this.#savedFounders(at)].filter(
      (seed) => seed.cluster && this.#holderSinceMs(seed) > Math.max(seed.joinedMs, at.startMs),
    );
    const listing = this.#listing(at, Math.min(...unfilled.map(({ joinedMs }) => joinedMs)));
    if (listing !== undefined) {
      return `${listing.holder.name} had the data and listed it at ${Math.round(listing.atMs)} ms`;
    }
    // Seeds that all start without the data merge what they have, as after a cold start from disk.
    const hadHolder = this.#seedsOf(at).some((seed) => this.#holders.has(seed));
    if (hadHolder && this.#hasSomeKey(at) && !unfilled.some((seed) => this.#hasSomeKey(seed))) {
      return 'it has keys of the map';
    }
    const seed = unfilled.length > 0 ? undefined : this.#reachableSeed(at);
    return seed && `its seed ${seed.name} had the data and was reachable`;
  }

  /** Finds a holder that listed the process, and could tell it so before this time. */
  #listing(at: Joiner, beforeMs: number): Listing | undefined {
    const disturbances = this.#disturbances;
    return this.#listings.get(at.cluster!.self.nodeId)?.find(({ holder, atMs }) => {
      const toMs = atMs + disturbances.replyMs([holder, at], atMs);
      if (toMs > Math.min(beforeMs, this.#run.now()) || disturbances.isolate(at, atMs, toMs))
        return false;
      return disturbances.spare(holder, atMs, toMs);
    });
  }

  /** Returns a seed that had the data, and that the process could reach throughout its join. */
  #reachableSeed(at: Joiner): Joiner | undefined {
    const now = this.#run.now();
    if (this.#disturbances.isolate(at, at.startMs, now) || at.blindUntilMs > at.startMs)
      return undefined;
    return this.#seedsOf(at).find(
      (seed) =>
        this.#holderSinceMs(seed) <= at.startMs && this.#disturbances.spare(seed, at.startMs, now),
    );
  }

  #seedsOf(at: Joiner): Joiner[] {
    return this.#joiners.filter(
      (one) => one !== at && one.stopMs > at.startMs && at.seeds.includes(one.name),
    );
  }

  /** A restarted process also joins through saved addresses, where a new cluster may have begun. */
  #savedFounders(at: Joiner): Joiner[] {
    const isRestart = this.#joiners.some((one) => one !== at && one.name === at.name);
    return this.#joiners.filter((one) => isRestart && one !== at && one.acceptsEmptyMap);
  }

  #holderSinceMs(member: Joiner): number {
    return this.#holders.get(member) ?? Infinity;
  }

  #isHolder(member: Joiner): boolean {
    if (this.#holders.has(member)) return true;
    const holds = this.#data.length > 0 && this.#missing(member) === undefined;
    if (holds) this.#holders.set(member, this.#run.now());
    return holds;
  }

  #holdsMap(member: Joiner): boolean {
    return this.#data.every((write) => hasKeys(member, write));
  }

  #hasSomeKey({ cluster }: Joiner): boolean {
    return this.#data.some(({ keys }) => keys.some((key) => hasKey(cluster, key)));
  }
}

function hasKeys({ cluster }: Joiner, { keys }: Write): boolean {
  return keys.every((key) => hasKey(cluster, key));
}

function hasState({ cluster }: Joiner, { writer }: Write): boolean {
  return cluster!.stateOf(writer.name).get(STATE_KEY) === writer.name;
}
