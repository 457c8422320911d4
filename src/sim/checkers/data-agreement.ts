import type { HeldEntry, Peer } from '../../core/index.ts';
import { OfflinePeriods, type OfflinePeriodsOptions } from './offline-periods.ts';
import { membersFor } from './checker.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

/** Options for {@link DataAgreement}. Times are in ms. */
export interface DataAgreementOptions extends OfflinePeriodsOptions {
  /** Maximum time until all nodes agree, once there are no faults and no writes. */
  readonly boundMs: number;
  /**
   * Tolerates state from stopped instances, since a forged member may impersonate them. Default:
   * false.
   */
  readonly ghosts?: boolean;
}

interface Deletion {
  readonly rank: string;
  readonly knownBy: Set<Peer>;
}

interface DataSnapshot {
  /** The instance that held these entries. */
  readonly self: Peer;
  /** The same entries, as the node returned them and by name. */
  readonly entries: Iterable<HeldEntry>;
  readonly byName: ReadonlyMap<string, HeldEntry>;
}

/**
 * Agreement on shared state.
 *
 * A node never loses an entry or rolls back to an older version. After `boundMs` without faults or
 * writes, all nodes have the same shared map, their copy of each member's state matches that
 * member's own, and none holds state from stopped instances. Deleted entries don't reappear. Only a
 * node without room for the latest large value of a key may keep what it had before.
 *
 * Tombstones are kept for `rememberedMs`. A node that was offline for longer may resurrect deleted
 * entries, unless a complete replica stayed online throughout.
 */
export class DataAgreement implements Checker {
  readonly name = 'data';
  readonly #boundMs: number;
  readonly #rememberedMs: number;
  readonly #hasGhosts: boolean;
  readonly #offlinePeriods: OfflinePeriods;
  readonly #countCheck: (name: string) => void;
  readonly #snapshots = new Map<string, DataSnapshot>();
  /** The latest deletion of each key, and the instances that know it. */
  readonly #deletions = new Map<string, Deletion>();
  /** The latest rank of each key at any node. */
  readonly #latestRanks = new Map<string, string>();
  #writtenMs = 0;
  /** Name of the node that wrote the state of each instance. */
  readonly #authors = new Map<string, string>();

  /** @param mark coverage hook, called when a rarely reached check runs */
  constructor(options: DataAgreementOptions, mark: (name: string) => void = () => {}) {
    this.#boundMs = options.boundMs;
    this.#rememberedMs = options.rememberedMs;
    this.#hasGhosts = options.ghosts ?? false;
    this.#offlinePeriods = new OfflinePeriods(options);
    this.#countCheck = mark;
  }

  observe(run: Observed, report: Report): void {
    this.#offlinePeriods.observe(run);
    for (const node of run.nodes) {
      if (node.isUp) this.#observeNode(node, run.elapsedMs, report);
      else this.#snapshots.delete(node.name);
    }
    const quietSinceMs = Math.max(run.quietSinceMs ?? Infinity, this.#writtenMs);
    if (run.elapsedMs - quietSinceMs < this.#boundMs) return;
    const healthy = membersFor(run, this.#boundMs);
    const refused = refusedKeys(healthy);
    this.#checkAgreement(healthy, refused, report);
    this.#checkDeleted(healthy, refused, report);
    if (!this.#hasGhosts) this.#checkReplacedInstances(healthy, report);
  }

  #observeNode(node: ObservedNode, elapsedMs: number, report: Report): void {
    const areTombstonesExpired = elapsedMs >= this.#rememberedMs;
    const entries = node.heldData();
    const snapshot = this.#snapshots.get(node.name);
    if (snapshot?.self === node.self && snapshot.entries === entries) return; // Unchanged.
    const held = new Map([...entries].map((entry) => [nameOf(entry), entry]));
    for (const [name, { content, isOwn, owner, rank }] of held) {
      if (isOwn && owner !== undefined) this.#authors.set(owner, node.name);
      if (rank > (this.#latestRanks.get(name) ?? '')) {
        this.#latestRanks.set(name, rank);
        this.#writtenMs = elapsedMs;
      }
      if (content !== undefined) continue;
      const deletion = this.#deletions.get(name);
      if (rank > (deletion?.rank ?? '')) {
        this.#deletions.set(name, { rank, knownBy: new Set([node.self]) });
      } else if (rank === deletion?.rank) {
        deletion.knownBy.add(node.self);
      }
    }
    this.#snapshots.set(node.name, { self: node.self, entries, byName: held });
    if (snapshot?.self !== node.self) return;
    for (const [name, before] of snapshot.byName) {
      const now = held.get(name);
      if (now !== undefined && now.rank >= before.rank) continue;
      // The state of an ended instance is deleted with it.
      if (now === undefined && before.owner !== undefined && !before.isOwn) continue;
      if (before.owner === undefined && this.#offlinePeriods.mayBeStale) continue;
      if (before.content === undefined && areTombstonesExpired) continue;
      report(node.name, `${name} was ${textOf(before)}, but is now ${textOf(now)}`);
    }
  }

  #checkAgreement(healthy: readonly ObservedNode[], refused: Refused, report: Report): void {
    const first = new Map<string, { node: string; values: ReadonlyMap<string, string> }>();
    for (const node of healthy) {
      const values = valuesOf(node, ({ owner }) => owner === undefined, refused);
      const model = first.get(node.cluster) ?? { node: node.name, values };
      first.set(node.cluster, model);
      reportDifference(node.name, values, model.values, `${model.node}'s copy`, report);
    }
    for (const author of healthy) {
      const own = valuesOf(author, ({ isOwn }) => isOwn, refused);
      const owner = ownerOf(author);
      if (owner === undefined) continue;
      for (const node of healthy) {
        if (node.cluster !== author.cluster) continue;
        const known = valuesOf(node, (entry) => entry.owner === owner, refused);
        reportDifference(node.name, known, own, `${author.name}'s own state`, report);
      }
    }
  }

  /** Reports state of an ended instance, if its node has written state in a new one. */
  #checkReplacedInstances(healthy: readonly ObservedNode[], report: Report): void {
    const present = new Map(healthy.map((node) => [node.name, ownerOf(node)]));
    for (const node of healthy) {
      for (const { key, owner } of node.heldData()) {
        const author = owner === undefined ? undefined : this.#authors.get(owner);
        const instance = author === undefined ? undefined : present.get(author);
        if (instance === undefined || instance === owner) continue;
        report(node.name, `${owner} ${key} belongs to a stopped instance of ${author}`);
      }
    }
  }

  /**
   * Reports deleted entries that came back. At least one node that knows the deletion must be
   * healthy, because a deletion known only to a node that lost its disk may be lost.
   */
  #checkDeleted(healthy: readonly ObservedNode[], refused: Refused, report: Report): void {
    const { longestChainMs, isWithinRetention, foundCompleteReplica } = this.#offlinePeriods;
    if (!isWithinRetention && !foundCompleteReplica) return;
    const deleted = new Map<string, Deletion>();
    for (const [name, deletion] of this.#deletions) {
      if (healthy.some(({ self }) => deletion.knownBy.has(self))) deleted.set(name, deletion);
    }
    if (deleted.size === 0) return;
    if (!isWithinRetention) this.#countCheck('checked: deletions beyond the bound');
    else if (longestChainMs > this.#rememberedMs / 2)
      this.#countCheck('checked: deletions near the bound');
    else this.#countCheck('checked: deletions');
    for (const node of healthy) {
      for (const entry of node.heldData()) {
        // Only the owner can delete its state again, and it may be offline.
        if (!isWithinRetention && entry.owner !== undefined) continue;
        const rank = deleted.get(nameOf(entry))?.rank;
        if (entry.content === undefined || rank === undefined || entry.rank > rank) continue;
        if (refused.get(node)!.has(nameOf(entry))) continue;
        report(node.name, `${nameOf(entry)} reappeared after being deleted: ${textOf(entry)}`);
      }
    }
  }
}

/** For each node, the latest entries that it lacks and has no room for, by name. */
type Refused = ReadonlyMap<ObservedNode, ReadonlyMap<string, HeldEntry>>;

function refusedKeys(nodes: readonly ObservedNode[]): Refused {
  const latest = new Map<string, Map<string, HeldEntry>>();
  for (const node of nodes) {
    const entries = latest.getOrInsert(node.cluster, new Map());
    for (const entry of node.heldData()) {
      const name = nameOf(entry);
      if (entry.rank > (entries.get(name)?.rank ?? '')) entries.set(name, entry);
    }
  }
  const refusedBy = (node: ObservedNode): Map<string, HeldEntry> => {
    const room = roomForValues(node);
    const large = [...latest.get(node.cluster)!].filter(
      ([, one]) => (one.largeBytes ?? -Infinity) > room,
    );
    const refused = new Map(large.map(([name, entry]) => [name, { ...entry, isOwn: false }]));
    for (const entry of refused.size === 0 ? [] : node.heldData())
      if (entry.rank === refused.get(nameOf(entry))?.rank) refused.delete(nameOf(entry));
    return refused;
  };
  return new Map(nodes.map((node) => [node, refusedBy(node)]));
}

/** Bytes that a node has left for the large values of others. A fifth is only for its own. */
function roomForValues(node: ObservedNode): number {
  const usage = [...node.holdings()].find(({ what }) => what === 'bytes of large values');
  return usage === undefined ? Infinity : usage.countMax * 0.8 - usage.count;
}

/** The instance that owns a node's own state, if it has any. */
function ownerOf(node: ObservedNode): string | undefined {
  return [...node.heldData()].find(({ isOwn }) => isOwn)?.owner;
}

function nameOf({ key, owner }: HeldEntry): string {
  return owner === undefined ? `shared ${key}` : `${owner} ${key}`;
}

function textOf(entry: HeldEntry | undefined): string {
  if (entry === undefined) return 'missing';
  return `${entry.content === undefined ? 'deleted' : `"${entry.content}"`} (${entry.rank})`;
}

function valuesOf(
  node: ObservedNode,
  matches: (entry: HeldEntry) => boolean,
  refused: Refused,
): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const entry of [...node.heldData(), ...refused.get(node)!.values()]) {
    if (entry.content !== undefined && matches(entry)) values.set(nameOf(entry), textOf(entry));
  }
  return values;
}

function reportDifference(
  node: string,
  held: ReadonlyMap<string, string>,
  wanted: ReadonlyMap<string, string>,
  what: string,
  report: Report,
): void {
  for (const [name, text] of wanted) {
    if (held.get(name) === text) continue;
    report(node, `${name} is ${held.get(name) ?? 'missing'}, but ${text} in ${what}`);
    return;
  }
  for (const [name, text] of held) {
    if (!wanted.has(name)) return report(node, `${name} is ${text}, but missing in ${what}`);
  }
}
