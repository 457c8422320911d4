/**
 * Batches by way of a third member, for two that do not reach each other. They travel in the
 * channels of that member, which may drop them: their own channel retransmits them.
 */
import { coverageMark } from '../../core/index.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import { WINDOW_BYTES } from './channel.ts';
import type { ChannelEnv, ChannelNode } from './env.ts';
import type { Batch, ChannelRelay } from './messages.ts';
import { decodeNested, encodeNested } from './nested.ts';
import type { Remote } from './remote.ts';
import type { Remotes } from './remotes.ts';

interface RelaySender {
  open(env: ChannelEnv, remote: Remote | undefined): void;
  enqueue(env: ChannelEnv, remote: Remote, message: ChannelRelay): void;
}

export class Relays {
  /** Batches that were malformed, or had no way to go on. */
  dropped = 0;
  readonly #node: ChannelNode;
  readonly #view: FeatureView;
  readonly #remotes: Remotes;
  readonly #sender: RelaySender;

  constructor(node: ChannelNode, remotes: Remotes, sender: RelaySender) {
    this.#node = node;
    this.#view = node.view;
    this.#remotes = remotes;
    this.#sender = sender;
  }

  /** Asks for an acknowledgement through a third member. The reply makes it the relay. */
  ask(env: ChannelEnv, remote: Remote): void {
    const { roster } = this.#view;
    const slots = this.#view.pickNear(RELAY_CHOICES, env.random, roster.slot(remote.name));
    const peers = slots.map((slot) => roster.info(slot)!.peer);
    const near = peers.map((peer) => this.#remotes.find(peer));
    // In a large cluster, a random choice rarely meets one of the few open channels.
    const choices = [remote.relaying.askedOnce, ...near, ...this.#remotes.byNodeId.values()];
    const relay = choices.find((other) => other?.isOpen === true && other !== remote);
    if (peers[0] !== undefined) this.#sender.open(env, this.#remotes.use(env, peers[0]));
    if (relay === undefined) return;
    // A relay drops the first question if it must first open its own channel to the member.
    remote.relaying.askedOnce = relay === remote.relaying.askedOnce ? undefined : relay;
    this.sendVia(env, relay, remote, remote.channel.question(env.now));
  }

  sendVia(env: ChannelEnv, relay: Remote, to: Remote, batch: Batch): void {
    const body = encodeNested(env, this.#node, this.#remotes.infoOf(to)!.peer, batch);
    if (body === undefined) return;
    const { name, nodeId } = to;
    this.#sendRelayed(env, relay, { type: 'channel-relay', name, nodeId, body });
  }

  passOn(env: ChannelEnv, { name, nodeId }: Remote, message: ChannelRelay): void {
    const peer = this.#remotes.infoOf(message)?.peer;
    const to = peer === undefined ? undefined : this.#remotes.use(env, peer);
    if (to === undefined) this.dropped++;
    else this.#sendRelayed(env, to, { type: 'channel-relayed', name, nodeId, body: message.body });
  }

  /** Drops the message if there is no room. The channel that it belongs to retransmits it. */
  #sendRelayed(env: ChannelEnv, to: Remote, message: ChannelRelay): void {
    const peer = this.#remotes.infoOf(to)?.peer;
    const hasRoom =
      to.channel.queuedBytes < 2 * WINDOW_BYTES &&
      this.#remotes.totals.queuedBytes < RELAYING_BYTES_MAX;
    if (peer !== undefined && to.isOpen && hasRoom) return this.#sender.enqueue(env, to, message);
    this.dropped++;
    if (peer !== undefined) this.#sender.open(env, to);
  }

  /** Returns the batch that a relay has passed on, and its sender. */
  unpack(
    env: ChannelEnv,
    relay: Remote,
    message: ChannelRelay,
  ): { readonly from: Remote; readonly batch: Batch } | undefined {
    const from = this.#remotes.infoOf(message)?.peer;
    const remote = from === undefined ? undefined : this.#remotes.use(env, from);
    const batch = remote && decodeNested(env, this.#node, from!, message.body);
    if (remote === undefined || remote === relay || batch?.type !== 'channel-batch') {
      this.dropped++;
      return undefined;
    }
    coverageMark('batch-relayed');
    return { from: remote, batch: batch as Batch };
  }
}

/** Members among which one with an open channel is looked for. */
const RELAY_CHOICES = 4;
/** A node relays nothing while its channels hold this much. */
const RELAYING_BYTES_MAX = 64 * 2 ** 20;
