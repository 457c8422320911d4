import { isContent } from '../../core/index.ts';
import type { Carrier, Codec, Lane, LogRecord, Peer, Protocol } from '../../core/index.ts';
import type { RouteLifetimeChecker } from './route-lifetime-checker.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { HandlerRunner } from './handler-runner.ts';
import { SimLifecycle, type InstanceFactory } from './sim-lifecycle.ts';
import { PacketNetwork } from '../transport/packet-network.ts';
import { MessageEncoder, type EncoderOptions } from '../transport/message-encoder.ts';
import { SimReplayGuard } from '../transport/sim-replay-guard.ts';
import type { Effects } from './sim-env.ts';
import { NodeState, type SimNode } from './sim-node.ts';
import { StreamNetwork } from '../transport/stream-network.ts';
import { TrafficShaper } from '../transport/traffic-shaper.ts';
import { EventKind, type SimWorld } from './world.ts';

export interface EngineOptions<P> extends EncoderOptions {
  /** Called with the protocol object of an instance that has ended. */
  readonly dispose: ((protocol: P) => void) | undefined;
  readonly packetBytesMax: number;
  readonly streamBytesMax: number;
  /** Checks that the protocol uses only routes that a live host would still have. */
  readonly checkedBook: RouteLifetimeChecker | undefined;
  /** Adds counters to packets and challenges unknown senders, as encryption does. */
  readonly security: boolean;
}

/** Larger than the last digit of a time (2^-18 ms at 2^34), smaller than any delay that matters. */
const ROUNDING_MS = 0.001;

/** The event loop: takes the first event, sets the clock and calls the handler. */
export class Engine<P extends Protocol<M, E>, M, E> implements Effects<P, M, E> {
  readonly world: SimWorld<P, E>;
  readonly handlers: HandlerRunner<P, M, E>;
  readonly faults: FaultInjector<P, M, E>;
  readonly lifecycle: SimLifecycle<P, M, E>;
  readonly #packets: PacketNetwork<P, M, E>;
  readonly #streams: StreamNetwork<P, M, E>;
  readonly #checkedBook: RouteLifetimeChecker | undefined;
  readonly #sessions: SimReplayGuard<P, E> | undefined;

  constructor(
    world: SimWorld<P, E>,
    codec: Codec<M>,
    create: InstanceFactory<P>,
    options: EngineOptions<P>,
  ) {
    this.world = world;
    const { checkedBook } = options;
    const encoder = new MessageEncoder(codec, checkedBook ?? world.book, options, world.counters);
    this.handlers = new HandlerRunner(world, encoder, this, checkedBook, (node) =>
      this.lifecycle.stop(node),
    );
    this.#checkedBook = checkedBook;
    const trafficShaper = new TrafficShaper(world);
    this.#sessions = options.security ? new SimReplayGuard(world) : undefined;
    const shared = { encoder, trafficShaper, sessions: this.#sessions };
    this.#streams = new StreamNetwork(world, this.handlers, shared, options.streamBytesMax);
    this.lifecycle = new SimLifecycle(
      world,
      this.handlers,
      this.#streams,
      create,
      checkedBook,
      options.dispose,
    );
    this.faults = new FaultInjector(world, this.handlers, this.lifecycle, this.#streams);
    this.#packets = new PacketNetwork(world, this.handlers, shared, options.packetBytesMax);
  }

  /** Runs the first event if its time is at most `untilMs`. Returns false if there is none. */
  step(untilMs: number): boolean {
    const { world } = this;
    const { pool, queue } = world;
    const slot = queue.peek();
    if (slot < 0 || pool.atMs(slot) > untilMs) return false;
    queue.pop();
    world.now = pool.atMs(slot);
    const node = pool.node(slot);
    const instance = pool.instance(slot);
    const x = pool.x(slot);
    const y = pool.y(slot);
    const reference = pool.reference(slot);
    const kind = pool.kind(slot);
    pool.release(slot);
    if (kind === EventKind.Packet) this.#packets.handlePacket(node, x, y, reference);
    else if (kind === EventKind.Timer)
      this.#handleTimer(world.nodes[node]!, instance, x, y, reference);
    else if (kind === EventKind.Start) this.lifecycle.ensureStarted(world.nodes[node]!);
    else (reference as () => void)();
    return true;
  }

  send(node: SimNode<P, E>, to: Peer, message: M, carrier: Carrier): void {
    this.#checkedBook?.checkRoute(to);
    const bytes = this.#packets.checkedSize(message);
    const needsStream = carrier === 'any' && node.protocol!.needsStream?.(to, bytes) === true;
    if (needsStream || this.world.usesStream(node, to)) this.#streams.sendPacket(node, to, message);
    else this.#packets.send(node, to, message);
  }

  sendReliably(node: SimNode<P, E>, to: Peer, message: M, token: number, lane: Lane): void {
    this.#checkedBook?.checkRoute(to);
    this.#streams.send(node, to, message, token, lane);
  }

  after(node: SimNode<P, E>, delayMs: number, timer: number, arg: number): void {
    const { clock } = node;
    if (clock === undefined) {
      this.world.push(delayMs, EventKind.Timer, node.index, node.instance, timer, arg, undefined);
    } else {
      const due = clock.read(this.world.now) + delayMs;
      const inMs = clock.durationMs(delayMs);
      this.world.push(inMs, EventKind.Timer, node.index, node.instance, timer, arg, due);
    }
  }

  skip(node: SimNode<P, E>, timer: number, arg: number): void {
    this.world.cpu?.skip(node.index, { instance: node.instance, timer, arg });
  }

  afterSent(node: SimNode<P, E>, to: Peer, lane: Lane, timer: number, arg: number): void {
    const { instance } = node;
    this.#streams.afterSent(node, to, lane, () => {
      if (node.instance === instance) this.after(node, 0, timer, arg);
    });
  }

  watch(node: SimNode<P, E>, peer: Peer): void {
    this.#checkedBook?.checkRoute(peer);
    this.#streams.watches.watch(node, peer);
  }

  unwatch(node: SimNode<P, E>, peer: Peer): void {
    this.#streams.watches.unwatch(node, peer);
  }

  dial(node: SimNode<P, E>, peer: Peer, timer: number, arg: number): void {
    const { instance } = node;
    this.#checkedBook?.checkRoute(peer);
    this.#streams.trialDial(node, peer, () => {
      if (node.instance === instance) this.after(node, 0, timer, arg);
    });
  }

  keep(node: SimNode<P, E>, peer: Peer): boolean {
    if (node.hasFault('book')) return false;
    this.#checkedBook?.keep(peer);
    this.#sessions?.keep(node, peer);
    return true;
  }

  forget(node: SimNode<P, E>, peer: Peer): void {
    this.#checkedBook?.forget(peer);
    this.#sessions?.forget(node, peer);
  }

  save(node: SimNode<P, E>, record: LogRecord, durable: boolean): void {
    node.log ??= { records: [], durable: true };
    node.log.records.push(isContent(record) ? record : record.slice());
    node.log.durable = durable;
  }

  emit(_node: SimNode<P, E>, event: E): void {
    this.handlers.emit(event);
  }

  stop(_node: SimNode<P, E>, reason: string): void {
    this.handlers.requestStop(reason);
  }

  /**
   * `due` is a reading of the node's clock; undefined if that clock was right when the timer was
   * set.
   */
  #handleTimer(
    node: SimNode<P, E>,
    instance: number,
    timer: number,
    arg: number,
    due: unknown,
  ): void {
    if (node.instance !== instance || node.state === NodeState.Down || node.state === NodeState.Off)
      return;
    if (this.world.cpu?.isSkipped(node.index, { instance, timer, arg }) === true) return;
    const { clock } = node;
    if (clock !== undefined) {
      const { now } = this.world;
      const dueMs = due === undefined ? now : (due as number);
      const leftMs = dueMs - clock.read(now);
      if (leftMs > ROUNDING_MS) {
        const inMs = clock.durationMs(leftMs);
        this.world.push(inMs, EventKind.Timer, node.index, instance, timer, arg, dueMs);
        return;
      }
      clock.advanceTo(dueMs);
    }
    this.handlers.wake(node, timer, arg);
  }
}
