import { NodeIdDiscovery } from '../../core/transport/node-id-discovery.ts';
import type { HelloToSend, ReleasedSends } from '../../core/transport/node-id-discovery.ts';
import { ANYONE, ByteWriter, PacketKind, readGreeting, writeGreeting } from '../../core/index.ts';
import type { Address, NodeId, ByteReader, PacketHeader } from '../../core/index.ts';
import type { InstanceContext } from './instance-context.ts';
import { acceptsPlain } from './secret.ts';

/** A message of an unknown sender. Without a body it is lost. */
export interface UnverifiedMessage {
  readonly from: Address;
  readonly sender: NodeId;
  readonly counter: number;
  readonly body: Uint8Array | undefined;
}

/** Data that waited for a welcome. */
interface WelcomeResult {
  readonly packets: ReleasedSends<Address, Uint8Array> | undefined;
  readonly messages: readonly UnverifiedMessage[];
}

export type SendPacket = (
  kind: PacketKind,
  receiver: NodeId,
  to: Address,
  body: Uint8Array,
) => void;

/**
 * Sends and answers hellos.
 *
 * A hello finds out the nodeId at an address before the first packet goes there. It also challenges
 * an unknown sender before its messages are delivered.
 */
export class HelloTransport {
  readonly #context: InstanceContext;
  readonly #sendPacket: SendPacket;
  /** Packets to addresses without a known nodeId. */
  readonly #packets: NodeIdDiscovery<Address, Uint8Array>;
  /** Messages of unknown senders, keyed by address and nodeId. */
  readonly #messages: NodeIdDiscovery<string, UnverifiedMessage>;
  readonly #writer = new ByteWriter(64);

  constructor(context: InstanceContext, sendPacket: SendPacket) {
    this.#context = context;
    this.#sendPacket = sendPacket;
    this.#packets = new NodeIdDiscovery(context.clusterHash);
    this.#messages = new NodeIdDiscovery(context.clusterHash);
  }

  /** Holds a packet until the nodeId at its address is known. */
  holdPacket(address: Address, body: Uint8Array): void {
    this.#hold(this.#packets, address, body, address);
  }

  /** Holds a message until its sender has answered a hello. */
  holdMessage(message: UnverifiedMessage, source: Address): void {
    const { from, sender } = message;
    this.#learnNewRoute(from, source);
    const isNew = this.#hold(this.#messages, `${from} ${sender}`, message, from);
    if (isNew) this.#context.counters.challenges++;
  }

  handleHello(header: PacketHeader, source: Address, body: ByteReader): void {
    const { clusterHash, counters, nodeId } = this.#context;
    const greeting = readGreeting(body);
    if (greeting === undefined || (header.receiver !== ANYONE && header.receiver !== nodeId)) {
      this.#countRejection('greeting', source);
      return;
    }
    counters.packetsIn.hello++;
    if (header.claimed !== undefined) this.#learnNewRoute(header.claimed, source);
    // A node of another cluster also gets a welcome, because the hash in it shows the mistake.
    if (greeting.clusterHash !== clusterHash) this.#countRejection('wrong-cluster', source);
    const welcome = this.#encodeGreeting(greeting.nonce);
    this.#sendPacket(PacketKind.Welcome, header.sender, source, welcome);
  }

  /** Returns undefined if nothing waited for this welcome. */
  handleWelcome(
    header: PacketHeader,
    source: Address,
    body: ByteReader,
  ): WelcomeResult | undefined {
    const { counters, nodeId, now } = this.#context;
    const greeting = readGreeting(body);
    if (greeting === undefined || header.receiver !== nodeId) {
      this.#countRejection('greeting', source);
      return undefined;
    }
    counters.packetsIn.welcome++;
    const { nonce, clusterHash } = greeting;
    const packets = this.#packets.handleWelcome(nonce, clusterHash, now());
    const messages = this.#messages.handleWelcome(nonce, clusterHash, now());
    this.#countDropped();
    if (packets === 'wrong-cluster' || messages === 'wrong-cluster') {
      this.#countRejection('wrong-cluster', source);
      return undefined;
    }
    if (packets === undefined && messages === undefined) return undefined;
    return { packets, messages: messages?.items ?? [] };
  }

  /** True if the rate limits allow a `gone` answer to this source now. */
  allowGone(source: Address): boolean {
    return this.#packets.allowGone(source, this.#context.now());
  }

  /** Drops everything that is held. */
  close(): void {
    this.#context.counters.heldDropped += this.#packets.held + this.#messages.held;
  }

  /** Returns false if a hello was sent before. */
  #hold<Place, Item>(
    exchange: NodeIdDiscovery<Place, Item>,
    place: Place,
    item: Item,
    address: Address,
  ): boolean {
    const { now, random } = this.#context;
    const hello = exchange.hold(place, item, now(), random);
    this.#countDropped();
    if (hello === undefined) return false;
    this.#sendHello(address, hello, () => exchange.handleRepeatTimer(place, now()));
    return true;
  }

  /** Sends a hello, and repeats it while `repeatHello` returns another. */
  #sendHello(
    address: Address,
    hello: HelloToSend,
    repeatHello: () => HelloToSend | undefined,
  ): void {
    this.#sendPacket(PacketKind.Hello, ANYONE, address, this.#encodeGreeting(hello.nonce));
    this.#context.timers.after(hello.repeatMs, () => {
      const nextHello = repeatHello();
      this.#countDropped();
      if (nextHello !== undefined) this.#sendHello(address, nextHello, repeatHello);
    });
  }

  /** Returns the body of a hello or welcome. It is valid until the next call. */
  #encodeGreeting(nonce: number): Uint8Array {
    this.#writer.clear();
    writeGreeting(this.#writer, { clusterHash: this.#context.clusterHash, nonce });
    return this.#writer.view();
  }

  /** Learns a route from a packet that may be a replay, so it must not change a known route. */
  #learnNewRoute(address: Address, source: Address): void {
    const { observedAddresses, keyring } = this.#context;
    if (acceptsPlain(keyring) || observedAddresses.reachableAddress(address) === undefined) {
      observedAddresses.learn(address, source);
    }
  }

  #countDropped(): void {
    for (const exchange of [this.#packets, this.#messages]) {
      this.#context.counters.heldDropped += exchange.dropped;
      exchange.dropped = 0;
    }
  }

  #countRejection(reason: string, source: Address): void {
    this.#context.rejections.count(reason, source, this.#context.now());
  }
}
