/**
 * Keeps a node whose seed has failed during its join from accepting an empty copy of the data.
 *
 * The seed may have restarted and founded a new cluster, and other new nodes may have given up on
 * its data. Both then announce that they are ready. So a copy needs proof that it predates the
 * failure: it comes from an elder, which is a member that started well before this node, or its map
 * has a write from before this node started. A member that started after this node may have picked
 * up only a few such writes, so it's the last resort.
 */
import { coverageMark, hashText, type NodeId, type Peer } from '../../../core/index.ts';
import type { JoinProgress } from '../../../membership/joining/seed-replies.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { MemberInfo } from '../../../membership/members/member-info.ts';
import type { EntryTable } from '../entry-table.ts';

export class LostSeed {
  readonly #view: FeatureView;
  readonly #join: JoinProgress;
  readonly #table: EntryTable;
  readonly #isLost: (peer: Peer) => boolean;
  /** Sources whose copy came without proof. */
  readonly #tried = new Set<NodeId>();
  #lostForMs = 0;

  constructor(
    view: FeatureView,
    join: JoinProgress,
    table: EntryTable,
    isLost: (peer: Peer) => boolean,
  ) {
    this.#view = view;
    this.#join = join;
    this.#table = table;
    this.#isLost = isLost;
  }

  /** Undefined unless the seeds that had the data are all gone. */
  get peer(): Peer | undefined {
    const seeds = this.#join.firstReadySeeds;
    return seeds.every(this.#isLost) ? seeds[0] : undefined;
  }

  /** None if the cluster may be new. Each node starts with another one, to spread the load. */
  get elders(): Peer[] {
    if (this.#join.firstReadySeeds.length === 0) return [];
    const elders = [...this.#view.liveMembers()].filter((info) => this.#isElder(info));
    const first = hashText(this.#view.self.name) % elders.length;
    return [...elders.splice(first), ...elders].map(({ peer }) => peer);
  }

  handleTick(tickMs: number): void {
    this.#lostForMs = this.peer === undefined ? 0 : this.#lostForMs + tickMs;
  }

  /** True if another sync with this source would prove nothing. */
  hasTried(source: Peer): boolean {
    return this.#tried.has(this.#view.book.nodeIdOf(source)) && this.#lacksProof(source);
  }

  acceptsCopy(source: Peer): boolean {
    if (!this.#lacksProof(source)) return true;
    coverageMark('copy-doubted');
    this.#tried.add(this.#view.book.nodeIdOf(source));
    return false;
  }

  #lacksProof(source: Peer): boolean {
    if (this.peer === undefined) return false;
    const { roster, self } = this.#view;
    const info = roster.info(roster.slotOfPeer(source));
    if (info !== undefined && this.#isElder(info)) return false;
    const hasStartedLater = (info?.generation ?? Infinity) > self.info.firstGeneration;
    if (hasStartedLater && this.#lostForMs < LAST_RESORT_MS) return true;
    for (const { entry } of this.#table.map.rows.values()) {
      if (entry.stamp.wallMs < self.info.firstGeneration) return false;
    }
    return true;
  }

  #isElder(info: MemberInfo): boolean {
    return !isGuest(info) && info.generation < this.#view.self.info.firstGeneration - ELDER_MS;
  }
}

/** Members that started more recently may belong to the same crowd as this node. */
const ELDER_MS = 5000;
/** Shorter than the search for a copy. Members find a restarted seed within a few probe periods. */
const LAST_RESORT_MS = 4000;
