/**
 * Keeps a node without a ready seed from accepting an empty copy of the data.
 *
 * A member can be ready without having it: it has founded a new cluster, has copied from such a
 * founder, or has given up. An *elder*, which is much older than this node, is beyond that doubt.
 *
 * If no seed was ready when it accepted this node, only a seed or an elder counts, as long as an
 * elder is listed or may still dial. The seeds follow the same rule, so a crowd can wait for them.
 *
 * A ready member that started after this node may be such a founder, so a listed elder goes first.
 *
 * If the ready seeds have failed, a restarted *successor* may have taken their place:
 *
 * | source                   | its copy counts if                                                |
 * | ------------------------ | ----------------------------------------------------------------- |
 * | the successor            | it is the last resort, and its first sync brings old map writes   |
 * | any other, soon          | nothing suggests a restart, or it was a contact from the seed     |
 * | any other, at any time   | it has sent old map writes, or is an elder                        |
 *
 * The join search excuses a copy from such a founder. `test/membership/join-faults.long.test.ts`
 * and `map-copy.long.test.ts` have the scenarios that lose the map without these rules.
 *
 * "Old" means before the seed accepted this node, by the seed's clock: this node's may be skewed.
 */
import { coverageMark, hashText, type NodeId, type Peer } from '../../../core/index.ts';
import type { JoinReplies } from '../../../membership/joining/seed-replies.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { MemberInfo } from '../../../membership/members/member-info.ts';
import type { Entry } from '../entries/entry.ts';
import { hasLeft } from '../entries/serves-data.ts';

export class CopyTrust {
  readonly #view: FeatureView;
  readonly #join: JoinReplies;
  /** Seeds that have shown that they have no entries, and those that have sent some. */
  readonly #contents = new Map<NodeId, 'empty' | 'sending'>();
  /** Sources whose copy didn't count. */
  readonly #tried = new Set<NodeId>();
  /** Members that have sent map writes from before the failure. */
  readonly #heirs = new Set<NodeId>();
  /** Time since the join, or since the last entries from a seed. */
  #searchedMs = 0;

  constructor(view: FeatureView, join: JoinReplies) {
    this.#view = view;
    this.#join = join;
  }

  /** Undefined unless the seeds that had data are all gone. */
  get lostSeed(): Peer | undefined {
    const seeds = this.#seeds;
    return seeds.every((seed) => this.#isLost(seed)) ? seeds[0] : undefined;
  }

  /** True while members that this node doesn't know yet may turn up with a copy. */
  get isSearching(): boolean {
    return this.#searchedMs < SEARCH_MS && this.lostSeed !== undefined;
  }

  /** None if the cluster may be new. Each node starts with another one, to spread the load. */
  get oldestMembers(): Peer[] {
    if (this.#join.firstReadySeeds.length === 0) return [];
    const oldest = this.#possibleHolders
      .sort((a, b) => a.generation - b.generation)
      .slice(0, OLDEST_MAX);
    const first = hashText(this.#view.self.name) % oldest.length;
    return [...oldest.splice(first), ...oldest].map(({ peer }) => peer);
  }

  handleTick(tickMs: number): void {
    this.#searchedMs += tickMs;
  }

  noteEmpty(member: Peer): void {
    if (this.#join.firstReadySeeds.includes(member))
      this.#contents.set(this.#idOf(member), 'empty');
  }

  noteEntries(from: Peer, entries: readonly Entry[]): void {
    if (this.#join.firstReadySeeds.includes(from)) {
      this.#contents.set(this.#idOf(from), 'sending');
      this.#searchedMs = 0;
    }
    const { wallMs } = this.#join.firstReady;
    const isOld = (entry: Entry): boolean => entry.type === 'map' && entry.stamp.wallMs < wallMs;
    if (this.#view.isOtherMember(from) && entries.some(isOld)) this.#heirs.add(this.#idOf(from));
  }

  /** True if another sync with this source wouldn't count either. */
  hasTried(now: number, source: Peer): boolean {
    return this.#tried.has(this.#idOf(source)) && !this.#isCredible(now, source);
  }

  acceptsCopy(now: number, source: Peer): boolean {
    if (this.#isCredible(now, source)) return true;
    coverageMark('copy-doubted');
    this.#tried.add(this.#idOf(source));
    // Its list may lack the running members, too.
    this.#join.readyList.distrust();
    return false;
  }

  #isCredible(now: number, source: Peer): boolean {
    if (this.#join.firstReadySeeds.length === 0)
      return this.#join.isSeed(source) || this.#isElder(source) || !this.#expectsElder(now);
    const nodeId = this.#idOf(source);
    const isSoon = now < this.#join.firstReady.now + SOON_MS;
    if (this.#isSuccessor(source)) {
      if (isSoon && this.#knowsElder) return false;
      return this.#heirs.has(nodeId) && !this.#tried.has(nodeId);
    }
    if (this.#heirs.has(nodeId) || this.#isElder(source)) return true;
    if (this.lostSeed === undefined) return !this.#isYounger(source) || !this.#knowsElder;
    const isContact = this.#join.acceptedBy.includes(source) && !this.#join.isSeed(source);
    return isSoon && (isContact || !this.#suspectsRestart);
  }

  #expectsElder(now: number): boolean {
    return this.#view.candidates?.isListening(now) === true || this.#knowsElder;
  }

  get #knowsElder(): boolean {
    return this.#possibleHolders.some(({ peer }) => this.#isElder(peer));
  }

  get #possibleHolders(): MemberInfo[] {
    return [...this.#view.liveMembers()].filter(
      (info) => !isGuest(info) && this.#view.phases.of(info.peer)?.hasData !== false,
    );
  }

  #isElder(peer: Peer): boolean {
    const generation = this.#view.infoOf(peer)?.generation ?? Infinity;
    const joinedMs = this.#join.firstReady.wallMs || this.#view.self.info.generation;
    return generation < joinedMs - MUCH_OLDER_MS;
  }

  #isYounger(peer: Peer): boolean {
    return (this.#view.infoOf(peer)?.generation ?? 0) > this.#view.self.info.generation;
  }

  /** True if a new instance has replaced a seed in the list, or another seed has appeared. */
  get #suspectsRestart(): boolean {
    const first = this.#join.firstReadySeeds;
    return this.#join.acceptedBy.some((seed) =>
      first.includes(seed)
        ? this.#view.infoOf(seed) === undefined
        : this.#join.isSeed(seed) && this.#view.phases.of(seed)?.hasData === true,
    );
  }

  get #seeds(): Peer[] {
    const mayHaveData = (seed: Peer): boolean => this.#contents.get(this.#idOf(seed)) !== 'empty';
    return this.#join.firstReadySeeds.filter(mayHaveData);
  }

  /** A seed that leaves hands its data over, so it only counts if it stops in the middle. */
  #isLost(seed: Peer): boolean {
    const view = this.#view;
    if (view.isOtherMember(seed)) return false;
    const isOrderly = hasLeft(view, seed) || view.phases.isLeavingPeer(seed);
    return !isOrderly || this.#contents.has(this.#idOf(seed));
  }

  #isSuccessor(peer: Peer): boolean {
    const { book } = this.#view;
    const seed = this.#seeds.find((each) => book.addressOf(each) === book.addressOf(peer));
    return seed !== undefined && seed !== peer;
  }

  #idOf(peer: Peer): NodeId {
    return this.#view.book.nodeIdOf(peer);
  }
}

/** Members find a restarted seed, and each other, within a few probe periods. */
const SEARCH_MS = 5000;
/** Until then, no node that the same seed has accepted can have given up. */
const SOON_MS = 4000;
/** Members that started more recently may belong to the same crowd as this node. */
const MUCH_OLDER_MS = 5000;
/** Members to try when the seeds don't answer. */
const OLDEST_MAX = 4;
