/** The other live members that run the same adapter. Each has a key in its state that says so. */
import { checkName } from '../core/arguments.ts';
import { ADAPTER_PREFIX } from '../features/kit/payload.ts';
import { isLive } from '../membership/api/member.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterEvent } from '../cluster/events/events.ts';
import { HearsayError, UsageError, type ErrorCode, type NodeId } from '../core/index.ts';

/** A restarted member is removed, then added. */
export interface PeerListener {
  added(peer: string): void;
  /** `mayReturn`: the peer or this node is declared dead, but its process may only be blocked. */
  removed(peer: string, mayReturn: boolean): void;
  /** Returns the result for the sender. A sender that was declared dead is not in the group. */
  received(from: string, payload: unknown): unknown;
}

export class PeerGroup implements Iterable<string> {
  readonly #cluster: Cluster;
  /** Key in the state, and name of the messages. */
  readonly #key: string;
  readonly #listener: PeerListener;
  readonly #peers = new Map<string, NodeId>();
  #removeHandler: (() => void) | undefined;

  /** @throws UsageError BAD_OPTION */
  constructor(cluster: Cluster, adapter: string, name: string, listener: PeerListener) {
    checkName(`${adapter}: name`, name, GROUP_NAME_BYTES_MAX);
    this.#cluster = cluster;
    this.#key = `${ADAPTER_PREFIX}${adapter}/${name}`;
    this.#listener = listener;
  }

  [Symbol.iterator](): Iterator<string> {
    return this.#peers.keys();
  }

  has(member: string): boolean {
    return this.#peers.has(member);
  }

  /** Returns the other live members that have the key. It also works after `close`. */
  announced(): string[] {
    const names = [...this.#cluster.members].map(({ name }) => name);
    return names.filter((name) => name !== this.#cluster.name && this.#hasKey(name));
  }

  /** @throws UsageError HANDLER_TAKEN or NOT_PERMITTED */
  open(): void {
    try {
      this.#removeHandler = this.#cluster.receive(this.#key, ({ from, payload }) => {
        // A message can arrive before the key.
        if (!this.has(from)) this.#update(from, true);
        return this.#listener.received(from, payload);
      });
    } catch (error) {
      if (error instanceof HearsayError && error.code === 'NOT_PERMITTED') throw error;
      const text = `this node already uses ${this.#key}: set a different "name" option for each`;
      throw new UsageError('HANDLER_TAKEN', text);
    }
    for (const type of GROUP_EVENTS) this.#cluster.on(type, this.#handleEvent);
    this.#announce();
  }

  close(): void {
    if (this.#removeHandler === undefined) return;
    this.#removeHandler();
    this.#removeHandler = undefined;
    for (const type of GROUP_EVENTS) this.#cluster.off(type, this.#handleEvent);
    for (const peer of this) this.#remove(peer);
    try {
      if (this.#isUsable) this.#cluster.state.delete(this.#key);
    } catch (error) {
      // A node with an expired certificate cannot write, but must be able to shut down.
      if (!(error instanceof HearsayError && error.code === 'BAD_IDENTITY')) throw error;
    }
  }

  async send(peer: string, payload: unknown, timeoutMs = SEND_TIMEOUT_MS): Promise<unknown> {
    try {
      return await this.#cluster.send(peer, this.#key, payload, { timeoutMs });
    } catch (error) {
      // The last message of a closed adapter can arrive after the deletion of its key.
      const lacksHandler = error instanceof HearsayError && error.code === 'NO_HANDLER';
      if (lacksHandler && !this.#cluster.stateOf(peer).has(this.#key)) this.#remove(peer);
      throw error;
    }
  }

  /**
   * Sends a message without a reply, and returns the live peers whose queue is full. The message
   * expires only after a `send` that follows within 10 s has timed out.
   *
   * @throws HearsayError NOT_RUNNING
   */
  notify(peers: readonly string[], payload: unknown): string[] {
    const skipped = this.#cluster.notify(peers, this.#key, payload, NOTIFY_OPTIONS);
    return skipped.filter((peer) => this.#liveNodeId(peer) !== undefined);
  }

  readonly #handleEvent = (event: ClusterEvent): void => {
    if ('member' in event) this.#update(event.member.name);
    else if (event.type === 'joined') this.#announce();
    else if (event.type !== 'state-changed') {
      for (const peer of this) this.#remove(peer, event.type === 'slept');
    } else if (event.key === this.#key) {
      if (event.value === undefined) this.#remove(event.name);
      this.#update(event.name);
    }
  };

  get #isUsable(): boolean {
    return this.#cluster.phase === 'running' || this.#cluster['isUsable'];
  }

  #announce(): void {
    if (!this.#isUsable) return;
    // The value names the instance, because a data directory keeps the key across restarts.
    this.#cluster.state.set(this.#key, this.#cluster.self.nodeId);
    for (const { name } of this.#cluster.members) this.#update(name);
  }

  #update(name: string, hasSent = false): void {
    const nodeId = this.#liveNodeId(name);
    if (name === this.#cluster.name || this.#peers.get(name) === nodeId) return;
    const member = this.#cluster.members.get(name);
    this.#remove(name, member?.status === 'dead' && member.nodeId === this.#peers.get(name));
    if (nodeId === undefined || !this.#isUsable) return;
    if (!hasSent && !this.#hasKey(name)) return;
    this.#peers.set(name, nodeId);
    this.#listener.added(name);
  }

  #hasKey(name: string): boolean {
    const nodeId = this.#liveNodeId(name);
    return nodeId !== undefined && this.#cluster.stateOf(name).get(this.#key) === nodeId;
  }

  #liveNodeId(name: string): NodeId | undefined {
    const member = this.#cluster.members.get(name);
    return member && isLive(member) ? member.nodeId : undefined;
  }

  #remove(name: string, mayReturn = false): void {
    if (this.#peers.delete(name)) this.#listener.removed(name, mayReturn);
  }
}

/**
 * True if the peer or this node has stopped serving. After a crash of a process, `send` fails
 * before its member is declared dead.
 */
export function isClosed({ code }: HearsayError): boolean {
  return CLOSED_CODES.has(code);
}

const CLOSED_CODES = new Set<ErrorCode>([
  'MEMBER_UNREACHABLE',
  'MEMBER_LEAVING',
  'NO_SUCH_MEMBER',
  'NO_HANDLER',
  'NOT_RUNNING',
]);
/** Not `members.on('change')`, because it waits until changes have settled. */
const GROUP_EVENTS = [
  'member-joined',
  'member-rejoined',
  'member-failed',
  'member-left',
  'member-evicted',
  'state-changed',
  'joined',
  'slept',
  'closed',
] as const;
/** Leaves room for the prefix in the 128 bytes of a message name. */
export const GROUP_NAME_BYTES_MAX = 100;
/** Longer than failure detection, so a pause that a member survives loses no message. */
const SEND_TIMEOUT_MS = 30_000;
/** Leaves time for the `send` that reports a loss. */
const NOTIFY_OPTIONS = { timeoutMs: SEND_TIMEOUT_MS + 10_000 };
