/** Which seeds have replied to a joining node, including those that reply after it has joined. */
import type { Address, NodeId, Peer } from '../../core/index.ts';
import type { MembershipView } from '../swim/membership-view.ts';

/** What the first sync needs to know about the join. */
export interface JoinProgress {
  /** The nodes that have accepted this one and sent their member list, fastest first. */
  readonly acceptedBy: readonly Peer[];
  /** True if it has replied, unless it was only asked because it had joined through this node. */
  isSeed(peer: Peer): boolean;
  /** True while another seed can be expected to reply. */
  expectsReply(now: number): boolean;
}

export class SeedReplies implements JoinProgress {
  readonly #view: MembershipView;
  readonly #seeds = new Map<Address, 'silent' | 'absent' | 'heard'>();
  /** Members that were asked as a last resort, because no seed had replied. */
  readonly #fallbacks = new Set<Address>();
  readonly #replies = new Map<NodeId, Reply>();
  /** Number of replies from seeds that advertise another address than the one that was asked. */
  #aliases = 0;
  #expectedUntilMs = -Infinity;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  get acceptedBy(): Peer[] {
    return [...this.#replies]
      .filter(([, { hasList }]) => hasList)
      .map(([nodeId, { address }]) => this.#view.book.peer(address, nodeId));
  }

  get hasSilentSeeds(): boolean {
    // The check of a port gives up on a vanished machine much sooner than a join request does.
    const closed = this.#view.features?.missing?.closedPorts;
    const silent = [...this.#seeds].filter(
      ([seed, state]) => state === 'silent' && !closed?.has(seed),
    );
    return silent.length > this.#aliases;
  }

  isSeed(peer: Peer): boolean {
    const reply = this.#replies.get(this.#view.book.nodeIdOf(peer));
    return reply !== undefined && !this.#fallbacks.has(reply.address);
  }

  expectsReply(now: number): boolean {
    return now < this.#expectedUntilMs && this.hasSilentSeeds;
  }

  /** Call it when this node starts a cluster alone, which it does only after waiting for them. */
  stopExpecting(): void {
    this.#expectedUntilMs = -Infinity;
  }

  /** Repeating an unanswered request doesn't extend the wait. */
  noteRequest(seed: Address, now: number, isFallback: boolean): void {
    if (isFallback) this.#fallbacks.add(seed);
    else this.#fallbacks.delete(seed);
    if ((this.#seeds.get(seed) ?? 'absent') !== 'absent') return;
    this.#seeds.set(seed, 'silent');
    this.#expectedUntilMs = now + REPLY_MS_MAX;
  }

  handleSendFailure(seed: Address): void {
    if (this.#seeds.get(seed) === 'silent') this.#seeds.set(seed, 'absent');
  }

  /** The seed's member list follows its reply. */
  handleReply(from: Peer, now: number): void {
    const { book } = this.#view;
    const [address, nodeId] = [book.addressOf(from), book.nodeIdOf(from)];
    if (this.#replies.has(nodeId) || this.#replies.size >= REPLIES_MAX) return;
    this.#replies.set(nodeId, { address, hasList: false });
    this.#expectedUntilMs = now + REPLY_MS_MAX;
  }

  /** Returns true if this page completes the reply of a seed. */
  handleLastPage(from: Peer): boolean {
    const reply = this.#replies.get(this.#view.book.nodeIdOf(from));
    if (reply === undefined || reply.hasList) return false;
    reply.hasList = true;
    if (this.#seeds.has(reply.address)) this.#seeds.set(reply.address, 'heard');
    else this.#aliases++;
    return true;
  }
}

/** Has no `Peer`, because its route is not kept. */
interface Reply {
  readonly address: Address;
  hasList: boolean;
}

/** Wait for a silent seed. A single node without `name` waits as long before it starts alone. */
const REPLY_MS_MAX = 2000;
/** The largest burst of joins. */
const REPLIES_MAX = 4096;
