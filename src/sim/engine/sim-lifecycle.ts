import { isContent, coverageMark, Xoshiro128 } from '../../core/index.ts';
import type { Address, LogRecord, NodeId, Protocol } from '../../core/index.ts';
import { nodeId } from '../../core/bytes/node-id.ts';
import type { RouteLifetimeChecker } from './route-lifetime-checker.ts';
import type { HandlerRunner } from './handler-runner.ts';
import { NodeState, type SimNode } from './sim-node.ts';
import type { StreamNetwork } from '../transport/stream-network.ts';
import type { SimWorld } from './world.ts';

/** Methods of the design that create an instance, with its shared part. */
export interface InstanceFactory<P> {
  nodeId(config: unknown, drawn: NodeId): NodeId;
  protocol(config: unknown, saved: Iterable<LogRecord> | undefined): P;
}

/** Starts and ends instances of nodes. */
export class SimLifecycle<P extends Protocol<M, E>, M, E> {
  readonly #world: SimWorld<P, E>;
  readonly #handlers: HandlerRunner<P, M, E>;
  readonly #streams: StreamNetwork<P, M, E>;
  readonly #create: InstanceFactory<P>;
  readonly #checkedBook: RouteLifetimeChecker | undefined;
  readonly #dispose: ((protocol: P) => void) | undefined;

  constructor(
    world: SimWorld<P, E>,
    handlers: HandlerRunner<P, M, E>,
    streams: StreamNetwork<P, M, E>,
    create: InstanceFactory<P>,
    checkedBook: RouteLifetimeChecker | undefined,
    dispose: ((protocol: P) => void) | undefined,
  ) {
    this.#world = world;
    this.#handlers = handlers;
    this.#streams = streams;
    this.#create = create;
    this.#checkedBook = checkedBook;
    this.#dispose = dispose;
  }

  /** Creates a protocol object and a nodeId, with the saved log. `ensureStarted` starts it. */
  createInstance(node: SimNode<P, E>): void {
    // Connections of the last instance that were still sending.
    this.#streams.closeConnections(node, 'reset');
    node.instance++;
    node.stopReason = undefined;
    node.random = new Xoshiro128(this.#world.seed, `life ${node.instance} of ${node.name}`);
    node.nodeId = this.#create.nodeId(node.config, nodeId(node.random.u32(), node.random.u32()));
    this.#world.registerAddress(node);
    node.protocol = this.#create.protocol(node.config, node.log && [...node.log.records]);
    this.#checkedBook?.resetNode(node.index);
    node.state = NodeState.Starting;
    node.instanceChangedAt = this.#world.now;
  }

  /** Replaces the log with a snapshot, if the protocol can make one. */
  compactLog({ log, protocol }: SimNode<P, E>): void {
    if (log === undefined || protocol?.snapshot === undefined) return;
    coverageMark('log-compacted');
    log.records.splice(0, log.records.length, ...protocol.snapshot());
    log.durable = true;
  }

  /**
   * Damages the log as a crash may: cuts the last record at a random byte, unless it was durable.
   * Sometimes the log is replaced with a snapshot first.
   */
  tearLog(node: SimNode<P, E>): void {
    const { log } = node;
    const last = log?.records.at(-1);
    if (log === undefined || last === undefined) return;
    const random = new Xoshiro128(this.#world.seed, `torn log ${node.instance} of ${node.name}`);
    const hasSnapshot = node.protocol?.snapshot !== undefined;
    if (hasSnapshot && random.below(COMPACTED_ONE_IN) === 0) this.compactLog(node);
    if (log.durable) return;
    log.records.pop();
    // The log contains only a reference to a large value, so it is there or missing.
    if (!isContent(last)) log.records.push(last.subarray(0, random.below(last.length + 1)));
    else if (random.below(2) === 0) log.records.push(last);
    log.durable = true;
  }

  /** Runs `start`, if the instance has not started yet. */
  ensureStarted(node: SimNode<P, E>): void {
    if (node.state !== NodeState.Starting) return;
    node.state = NodeState.Up;
    this.#handlers.start(node);
  }

  /** Changes the address of a running instance. */
  changeAddress(node: SimNode<P, E>, address: Address): void {
    if (address === node.address) return;
    this.#world.assertAddressFree(address, node);
    if (!node.isAlive) {
      node.address = address;
      return;
    }
    this.#streams.loseConnections(node);
    this.#checkedBook?.keepOwnRoute(node.index, node.self);
    node.address = address;
    this.#world.registerAddress(node);
  }

  /** Ends an instance after its protocol has stopped. Messages that it sent still leave. */
  stop(node: SimNode<P, E>): void {
    const held = node.outbox ?? [];
    node.outbox = undefined;
    for (const run of held) run();
    this.#endInstance(node, NodeState.Down, 'flush');
  }

  /** Kills the process. The machine resets its connections. */
  kill(node: SimNode<P, E>): void {
    this.#endInstance(node, NodeState.Down, 'reset');
  }

  /** Switches the machine off. It resets nothing. */
  powerOff(node: SimNode<P, E>): void {
    this.#endInstance(node, NodeState.Off, 'silence');
  }

  #endInstance(node: SimNode<P, E>, state: number, how: 'flush' | 'reset' | 'silence'): void {
    if (node.isAlive) node.instanceChangedAt = this.#world.now;
    node.state = state;
    node.inbox = undefined;
    this.#world.cpu?.takeInput(node.index);
    node.outbox = undefined;
    node.overdueTimers = undefined;
    node.introduction = undefined;
    if (node.protocol !== undefined) this.#dispose?.(node.protocol);
    node.session = undefined;
    this.#streams.closeConnections(node, how);
  }
}

/** Frequent enough for a search to reach both kinds of log. */
const COMPACTED_ONE_IN = 4;
