/**
 * Checks the guarantees of large values.
 *
 * At all times: a visible value matches its hash. The author of a value has it, or soon gives up
 * what its log has lost. A node that has a value keeps it while an entry refers to it, and shows
 * the previous value until the new one has arrived. After some time without faults: all nodes have
 * every value that any node has, and no values without an entry.
 *
 * A value that no node has any more stays missing. The state of a departed member may give way.
 */
import { HASH_BYTES, contentHash, contentKey } from '../../../../features/state/entries/content.ts';
import { isInline, type HeldValue, type Value } from '../../../../features/state/entries/value.ts';
import { isLive, type Content, type NodeId } from '../../../../core/index.ts';
import type { Entry } from '../../../../features/state/entries/entry.ts';
import { healthyFor, isMember } from '../../../../sim/checkers/checker.ts';
import type { Checker, Observed, ObservedNode, Report } from '../../../../sim/checkers/checker.ts';
import { pureCrypto } from '../../../../sim/sha256.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';

/** The entries of an instance with large values, and the value that it shows for each. */
type LargeValuesView = ReadonlyMap<Entry, HeldValue | undefined>;

/** Large values of an instance. */
export interface InstanceValues {
  readonly instance: NodeId;
  readonly large: Iterable<readonly [Entry, HeldValue | undefined]>;
}

interface ValueSnapshot {
  readonly instance: NodeId;
  /** Time of the first check. */
  readonly sinceMs: number;
  readonly shown: LargeValuesView;
  readonly forgettings: number;
  /** Departed members whose state the node has dropped since this check. */
  readonly givenWay: Set<NodeId>;
  readonly bytes: number;
  /** Time at which `bytes` last grew. It shows a value that was replaced between two checks. */
  readonly grownMs: number;
}

export class LargeValueAudit implements Checker {
  readonly name = 'values';
  readonly #valuesOf: (node: string) => InstanceValues;
  readonly #snapshots = new Map<string, ValueSnapshot>();
  /** Time at which any node last added or removed a reference to a value. */
  #referencesChangedMs = 0;
  #nextMs = 0;
  readonly #verified = new WeakSet<Content>();
  readonly #hashes = new WeakMap<Uint8Array, Uint8Array>();

  /** @param valuesOf large values of a node's current instance */
  constructor(valuesOf: (node: string) => InstanceValues) {
    this.#valuesOf = valuesOf;
  }

  /** Call when a node has dropped state of a member that it lists as departed. */
  handleGivenWay(node: string, owner: NodeId): void {
    this.#snapshots.get(node)?.givenWay.add(owner);
  }

  observe(run: Observed, report: Report): void {
    if (run.elapsedMs < this.#nextMs) return;
    this.#nextMs = run.elapsedMs + EVERY_MS;
    for (const node of run.nodes) {
      if (node.isUp) this.#observeNode(node, run.elapsedMs, report);
      else this.#snapshots.delete(node.name);
    }
    const quietMs =
      run.elapsedMs - Math.max(run.quietSinceMs ?? Infinity, this.#referencesChangedMs);
    if (quietMs < BOUND_MS) return;
    const healthy = healthyFor(run, BOUND_MS).filter((node) => {
      const snapshot = this.#snapshots.get(node.name);
      return snapshot && (snapshot.shown.size > 0 || snapshot.bytes > 0) && isMember(node);
    });
    this.#checkFetched(healthy, report);
    for (const node of healthy) {
      const sameMs = run.elapsedMs - this.#snapshots.get(node.name)!.grownMs;
      if (Math.min(quietMs, sameMs) >= KEPT_MS) this.#checkUnreferenced(node, report);
    }
  }

  #observeNode(node: ObservedNode, elapsedMs: number, report: Report): void {
    const { forgettings, name } = node;
    const before = this.#snapshots.get(name);
    const { instance, large } = this.#valuesOf(name);
    const shown: LargeValuesView = new Map(large);
    const sinceMs = before?.instance === instance ? before.sinceMs : elapsedMs;
    for (const [entry, value] of shown) {
      // A member and its dropped state may return between two checks.
      const isKept =
        entry.type === 'map' ||
        (before?.forgettings === forgettings && !before.givenWay.has(entry.owner));
      const had = before?.instance === instance && isKept ? before.shown.get(entry) : undefined;
      if (value !== undefined && !isInline(value) && !this.#matchesHash(value.content)) {
        report(name, `${nameOf(entry)} differs from what was written`);
      }
      if (isSame(entry.value, value)) continue;
      if (had !== undefined && !isSame(had, value)) {
        report(name, `${nameOf(entry)} has lost its value`);
      }
      const isOwn = entry.type === 'state' && entry.owner === instance;
      if (isOwn && elapsedMs - sinceMs >= LOST_MS) {
        report(name, `${nameOf(entry)} has no value, although this node owns it`);
      }
    }
    if (before?.instance !== instance || hasOtherEntries(before.shown, shown))
      this.#referencesChangedMs = elapsedMs;
    const bytes = largeValueUsage(node).count;
    const grownMs = before === undefined || bytes > before.bytes ? elapsedMs : before.grownMs;
    this.#snapshots.set(name, {
      instance,
      sinceMs,
      shown,
      bytes,
      grownMs,
      forgettings,
      givenWay: new Set(),
    });
  }

  #checkFetched(healthy: readonly ObservedNode[], report: Report): void {
    const holders = new Map<string, string>();
    for (const { cluster, name } of healthy) {
      for (const [entry, value] of this.#snapshots.get(name)!.shown) {
        if (isSame(entry.value, value)) holders.set(`${cluster} ${valueOf(entry)}`, name);
      }
    }
    for (const node of healthy) {
      for (const [entry, value] of this.#snapshots.get(node.name)!.shown) {
        if (isSame(entry.value, value) || !hasRoom(node, entry)) continue;
        const holder = holders.get(`${node.cluster} ${valueOf(entry)}`);
        if (holder === undefined) continue;
        report(node.name, `${nameOf(entry)} has not arrived, although ${holder} has it`);
      }
    }
  }

  #checkUnreferenced(node: ObservedNode, report: Report): void {
    const lengths = new Map<string, number>();
    for (const [{ value: newest }, value] of this.#snapshots.get(node.name)!.shown) {
      for (const named of [newest, value]) {
        if (named !== undefined && !isInline(named)) lengths.set(contentKey(named), named.length);
      }
    }
    let named = 0;
    for (const length of lengths.values()) named += length;
    const held = largeValueUsage(node).count;
    if (held > named)
      report(node.name, `it stores ${held} bytes of values but references only ${named}`);
  }

  /** Nodes share the chunk objects, so each chunk is hashed only once. */
  #matchesHash(content: Content): boolean {
    if (this.#verified.has(content)) return true;
    const { chunks, reference } = content;
    const list = new Uint8Array(chunks.length * HASH_BYTES);
    for (const [i, chunk] of chunks.entries()) list.set(this.#hashOfChunk(chunk), i * HASH_BYTES);
    let length = 0;
    for (const chunk of chunks) length += chunk.length;
    const isTrue =
      length === reference.length && contentHash(length, list, pureCrypto) === reference.hash;
    if (isTrue) this.#verified.add(content);
    return isTrue;
  }

  #hashOfChunk(chunk: Uint8Array): Uint8Array {
    const known = this.#hashes.get(chunk);
    if (known !== undefined) return known;
    const hash = pureCrypto.sha256(chunk);
    this.#hashes.set(chunk, hash);
    return hash;
  }
}

/** Checks a run. */
export function auditValues(simulation: HearsaySimulation): LargeValueAudit {
  const audit = new LargeValueAudit((name) => {
    const { nodeId: instance, protocol } = simulation.host(name);
    // Reads large entries only if the node has state, because reading would create that feature.
    for (const _ of protocol.heldData()) return { instance, large: protocol.data.largeEntries() };
    return { instance, large: [] };
  });
  simulation.on(({ name, protocol }, event) => {
    // Version 0 marks an entry that was dropped, not deleted by its owner.
    if (event.type !== 'state-changed' || event.version !== 0) return;
    const owner = protocol.member(event.name);
    if (owner === undefined || isLive(owner.status)) return;
    if ((protocol.load.turnedAway['data-departed-members'] ?? 0) > 0)
      audit.handleGivenWay(name, owner.nodeId);
  });
  return audit;
}

function isSame(a: Value | undefined, b: Value | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  if (isInline(a) || isInline(b)) return a === b;
  return contentKey(a) === contentKey(b);
}

function valueOf({ value }: Entry): string {
  return value === undefined || isInline(value) ? '' : contentKey(value);
}

function nameOf(entry: Entry): string {
  return entry.type === 'map' ? `shared ${entry.key}` : `${entry.owner} ${entry.key}`;
}

function hasOtherEntries(before: LargeValuesView, after: LargeValuesView): boolean {
  return before.size !== after.size || [...after.keys()].some((entry) => !before.has(entry));
}

function hasRoom(node: ObservedNode, { value }: Entry): boolean {
  const { count, countMax } = largeValueUsage(node);
  return value === undefined || isInline(value) || count + value.length <= countMax * SHARED_ROOM;
}

/** Usage of large values, including those still being fetched. */
function largeValueUsage(node: ObservedNode): {
  readonly count: number;
  readonly countMax: number;
} {
  for (const holding of node.holdings()) {
    if (holding.what === 'bytes of large values') return holding;
  }
  return { count: 0, countMax: 0 };
}

/** Fraction of the room for values of other members. The rest is for a node's own state. */
const SHARED_ROOM = 0.8;
/** Rare checks are enough, because a wrong value stays wrong. */
const EVERY_MS = 5_000;
/**
 * Values lost from a log are requested for a minute, and given up by the next cleanup, once a
 * minute.
 */
const LOST_MS = 2 * 60_000 + EVERY_MS;
/** Time in which all nodes must agree, as for other state. */
const BOUND_MS = 60_000;
/** Values without a reference are kept for a minute, and deleted within two more. */
const KEPT_MS = BOUND_MS + 2 * 60_000;
