import type { Keyring } from '../../core/transport/keyring.ts';
import type { RouteBook } from '../../core/transport/route-book.ts';
import { assert, UsageError, Xoshiro128, familyOf } from '../../core/index.ts';
import type { Address, Env, Host, HostEvent, NodeId, Peer, Protocol } from '../../core/index.ts';
import { ObservedAddresses } from './observed-addresses.ts';
import { Counters } from './counters.ts';
import type { Impairments } from './impairments.ts';
import { LiveInstance, type LiveNodeOptions } from './live-instance.ts';
import { DatagramPacer } from './datagram-pacer.ts';
import { HostEventQueue } from './protocol-runner.ts';
import { Rejections } from './rejections.ts';
import type { NodeKey } from './secret.ts';
import { closeSockets, isTransientError, type Sockets } from './sockets.ts';
import { randomNodeId, SystemRandom } from './system-random.ts';

/** Prepared by `openHost`. */
export interface NetHostOptions<P, M, E> extends Pick<
  LiveNodeOptions<P, M, E>,
  | 'book'
  | 'codec'
  | 'create'
  | 'address'
  | 'claims'
  | 'clusterHash'
  | 'compress'
  | 'impairments'
  | 'keyring'
  | 'log'
  | 'tls'
  | 'unref'
> {
  readonly sockets: Sockets;
  /** Seed of the protocol's random stream. Undefined: a random seed. */
  readonly seed: number | undefined;
  /** Default: an instance has the drawn nodeId. */
  readonly nodeIdFor?: (drawn: NodeId) => NodeId;
  /** Releases the shared state of an ended protocol object. */
  readonly bury: (protocol: P) => void;
  readonly onClosed: (() => Promise<void>) | undefined;
}

/** Runs a node on Node.js. It owns the sockets, which successive instances reuse. */
export class NetHost<P extends Protocol<M, E>, M, E> implements Host<P, M, E> {
  readonly book: RouteBook;
  readonly counters = new Counters();
  /** Faults injected into this node's network. They can be changed at any time. */
  readonly impairments: Impairments;
  readonly #options: NetHostOptions<P, M, E>;
  readonly #events = new HostEventQueue<E | HostEvent>();
  readonly #pacer: DatagramPacer;
  readonly #random = new SystemRandom();
  /** Those of `moveTo` and the earlier ones. */
  #sockets: Sockets;
  #nodeOptions: LiveNodeOptions<P, M, E>;
  #node: LiveInstance<P, M, E>;
  #instanceCount = 0;
  #stopped: Promise<void> | undefined;

  /** Starts the first instance. Errors from `create` propagate. */
  constructor(options: NetHostOptions<P, M, E>) {
    const { counters } = this;
    const { book, impairments, sockets } = options;
    this.#options = options;
    this.#sockets = sockets;
    this.book = book;
    this.impairments = impairments;
    const observedAddresses = new ObservedAddresses(sockets.places.map(familyOf));
    this.#pacer = new DatagramPacer(sockets.udp, { counters, observedAddresses, impairments });
    const onHostEvent = (event: HostEvent): void => this.tell(event);
    this.#nodeOptions = {
      ...options,
      counters,
      observedAddresses,
      places: sockets.places,
      udp: sockets.udp,
      rejections: new Rejections(counters, (reason, source, count, detail) => {
        onHostEvent({ type: 'rejected', reason, source, count, ...(detail && { detail }) });
      }),
      pacer: this.#pacer,
      events: this.#events,
      onHostEvent,
      onStop: (reason) => void this.#close({ type: 'stopped', reason }),
      onFailed: (error) => void this.#close({ type: 'failed', error }),
    };
    book.startHandler();
    try {
      this.#node = this.#createInstance();
      this.#node.runner.start();
    } finally {
      book.endHandler();
    }
    this.#attachSockets(sockets);
  }

  /** The advertised address, with the real port. */
  get address(): Address {
    return this.#nodeOptions.address;
  }

  /** True after `stop`, or once the node has stopped itself. */
  get isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  /** The addresses of its sockets, in bind order. */
  get places(): readonly Address[] {
    return this.#sockets.places;
  }

  /** The route to the current instance. */
  get self(): Peer {
    return this.#node.runner.self;
  }

  get nodeId(): NodeId {
    return this.#node.nodeId;
  }

  /** The current instance's protocol object. Treat it as read-only. */
  get protocol(): P {
    return this.#node.protocol;
  }

  /** The clock behind `Env.now`, in fractional milliseconds. */
  get now(): number {
    return performance.now();
  }

  /** Open TCP connections of the current instance. */
  get streamCount(): number {
    return this.#node.streams.count;
  }

  /** Counts the packets and connections that members have sent to the advertised address. */
  get arrivals(): number {
    return this.counters.packetsIn.message + this.#node.acceptedCount;
  }

  /** Local IP address of the most recent connection with a node on another machine. */
  get connectedIp(): string | undefined {
    return this.#node.connectedIp;
  }

  /** Call `forgetKey` after `remove`. */
  get keyring(): Keyring<NodeKey> {
    return this.#options.keyring;
  }

  /** Closes the streams that use a key removed from the keyring. */
  forgetKey(fingerprint: string): void {
    this.#node.forgetKey(fingerprint);
  }

  /** Rethrows the command's errors. Throws NOT_RUNNING once the node has stopped. */
  call<R>(command: (protocol: P, env: Env<M, E>) => R): R {
    this.#checkRunning();
    return this.#node.runner.command((protocol, env) =>
      command(protocol, protocol.wrapEnv?.(env) ?? env),
    );
  }

  /**
   * Listeners get an event after its handler has returned and its messages are sent. They may call
   * the host: new events are queued until every listener has seen the current one.
   */
  on(listener: (event: E | HostEvent) => void): () => void {
    return this.#events.listen(listener);
  }

  restart(): void {
    this.#checkRunning();
    assert(!this.#node.runner.isBusy, 'restart was called inside a handler');
    this.book.startHandler();
    try {
      const next = this.#createInstance();
      void this.#stopAndDispose(this.#node);
      this.#node = next;
      next.runner.start();
    } finally {
      this.book.endHandler();
    }
  }

  /**
   * Changes the advertised address, for hosts opened with `advertise`. `env.self` becomes a new
   * route, which the protocol must announce.
   *
   * Throws NOT_RUNNING.
   */
  readdress(address: Address): void {
    this.#checkRunning();
    assert(
      this.#options.claims || this.#options.sockets.udp.length === 0,
      'readdress needs a host that was opened with `advertise`',
    );
    this.#nodeOptions = { ...this.#nodeOptions, address };
    this.#node.changeAddress(address);
  }

  /**
   * Like `readdress`, but with new sockets on the same IPs. The old sockets stay open, because
   * members use them until they learn the new address.
   *
   * @internal
   */
  moveTo(sockets: Sockets, address: Address): void {
    this.readdress(address);
    const { tcp, udp } = this.#sockets;
    this.#sockets = { ...sockets, tcp: [...tcp, ...sockets.tcp], udp: [...udp, ...sockets.udp] };
    this.#nodeOptions = { ...this.#nodeOptions, udp: this.#sockets.udp };
    this.#attachSockets(sockets);
    this.#pacer.useSockets(sockets.udp);
    this.#node.packets.listenTo(sockets.udp);
    this.renewStreams();
  }

  /** Call after `readdress` if the connections still work, since they carry the old address. */
  renewStreams(): void {
    this.#node.streams.renew();
  }

  /** Emits an event from the host or its owner to all listeners. */
  tell(event: HostEvent): void {
    this.#events.push(event);
    // During a handler the event waits, because the handler's own events come at its end.
    if (this.#node !== undefined && !this.#node.runner.isBusy) this.#events.deliver();
  }

  /** Flushes and closes the sockets. Resolves when their ports are free. */
  async stop(): Promise<void> {
    await this.#close();
  }

  #createInstance(): LiveInstance<P, M, E> {
    const nonces = this.#random;
    const seed = this.#options.seed ?? nonces.u32();
    const random = new Xoshiro128(seed, `life ${++this.#instanceCount}`);
    const drawn = randomNodeId(nonces);
    const nodeId = this.#options.nodeIdFor?.(drawn) ?? drawn;
    // A derived nodeId has fewer random bits. If it repeats, the nonces of packets must not.
    const firstCounter = nodeId === drawn ? 0 : nonces.u32() * 2 ** 15;
    return new LiveInstance(this.#nodeOptions, { nodeId, firstCounter, random, nonces });
  }

  #attachSockets({ tcp, udp }: Sockets): void {
    for (const server of tcp) {
      server.on('connection', (socket) => this.#node.streams.accept(socket));
    }
    for (const socket of [...udp, ...tcp]) {
      if (this.#options.unref) socket.unref();
      socket.on('error', (error) => {
        if (!isTransientError(error)) void this.#close({ type: 'failed', error });
      });
    }
  }

  #checkRunning(): void {
    if (this.#stopped === undefined) return;
    throw new UsageError('NOT_RUNNING', 'this host has stopped: open a new one');
  }

  #close(lastEvent?: HostEvent): Promise<void> {
    if (this.#stopped === undefined && lastEvent !== undefined) this.tell(lastEvent);
    this.#stopped ??= this.#shutDown();
    return this.#stopped;
  }

  async #shutDown(): Promise<void> {
    this.#pacer.flush();
    await Promise.all([this.#node.stop(), closeSockets(this.#sockets)]);
    await this.#options.onClosed?.();
    this.#dispose(this.#node);
  }

  async #stopAndDispose(node: LiveInstance<P, M, E>): Promise<void> {
    await node.stop();
    this.#dispose(node);
  }

  /** Waits a turn, because listeners that get the last event may still read the protocol. */
  #dispose(node: LiveInstance<P, M, E>): void {
    setImmediate(() => this.#options.bury(node.protocol));
  }
}
