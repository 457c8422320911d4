import { UsageError, type Protocol } from '../../core/index.ts';
import { checkQuota } from '../cpu/cpu-model.ts';
import { Cpu } from '../cpu/cpu.ts';
import { DriftingClock } from '../engine/drifting-clock.ts';
import { applyNetworkFault, isWorseThanModel, type NetworkFault } from './network-fault.ts';
import type { Fault, Restart } from './fault.ts';
import type { HandlerRunner } from '../engine/handler-runner.ts';
import type { SimLifecycle } from '../engine/sim-lifecycle.ts';
import { NodeState, type SimNode, type TcpFault } from '../engine/sim-node.ts';
import type { StreamNetwork } from '../transport/stream-network.ts';
import type { SimWorld } from '../engine/world.ts';

/** Maximum drift at which a node still counts as healthy. Quartz is off by less than 0.01 %. */
const DRIFT_TOLERATED = 0.01;

/**
 * Applies faults. A fault without effect is ignored, such as `feed` for a node that is not starved.
 */
export class FaultInjector<P extends Protocol<M, E>, M, E> {
  readonly #world: SimWorld<P, E>;
  readonly #handlers: HandlerRunner<P, M, E>;
  readonly #lifecycle: SimLifecycle<P, M, E>;
  readonly #streams: StreamNetwork<P, M, E>;

  constructor(
    world: SimWorld<P, E>,
    handlers: HandlerRunner<P, M, E>,
    lifecycle: SimLifecycle<P, M, E>,
    streams: StreamNetwork<P, M, E>,
  ) {
    this.#world = world;
    this.#handlers = handlers;
    this.#lifecycle = lifecycle;
    this.#streams = streams;
  }

  apply(fault: Fault): void {
    const { network } = this.#world;
    switch (fault.type) {
      case 'crash':
        return this.#crash(this.#affectedNode(fault.node));
      case 'power-off':
        return this.#lifecycle.powerOff(this.#affectedNode(fault.node));
      case 'restart':
        return this.#restart(this.#affectedNode(fault.node), fault);
      case 'pause':
        return this.#pause(this.#affectedNode(fault.node));
      case 'resume':
        return this.#resume(this.#affectedNode(fault.node));
      case 'starve':
        return this.#starve(this.#affectedNode(fault.node));
      case 'feed':
        return this.#feed(this.#affectedNode(fault.node));
      case 'throttle':
        return this.#throttle(this.#affectedNode(fault.node), fault.quota);
      case 'partition':
      case 'one-way-cut':
      case 'pair-cut':
      case 'heal':
        applyNetworkFault(network, fault, (name) => this.#findNode(name).index);
        this.#world.networkChangedAt = this.#world.now;
        return;
      case 'udp-cut':
      case 'mtu':
        return applyNetworkFault(network, fault, (name) => this.#findNode(name).index);
      case 'tcp-port':
        return this.#tcpPort(this.#affectedNode(fault.node), fault.is);
      case 'listener-restart':
        return this.#restartListener(this.#affectedNode(fault.node), fault.forMs);
      case 'forget-flows':
        return this.#streams.forgetFlows(
          fault.node === undefined ? undefined : this.#findNode(fault.node),
        );
      case 'descriptors':
        return setNodeFault(this.#affectedNode(fault.node), fault.type, fault.are === 'short');
      case 'book':
        return setNodeFault(this.#affectedNode(fault.node), fault.type, fault.is === 'full');
      case 'wall-jump':
        this.#affectedNode(fault.node).wallSkewMs += fault.byMs;
        return;
      case 'drift':
        return this.#drift(this.#affectedNode(fault.node), fault.rate);
      case 'move':
        return this.#lifecycle.changeAddress(this.#affectedNode(fault.node), fault.address);
      case 'loss':
      case 'duplication':
      case 'reordering':
      case 'bandwidth':
      case 'slow':
      case 'latency':
        this.#markAffected(fault);
        return applyNetworkFault(network, fault, (name) => this.#findNode(name).index);
      default:
        throw new UsageError('BAD_OPTION', `no such fault: ${JSON.stringify(fault)}`);
    }
  }

  /** Records a fault of the whole network or of one node. */
  #markAffected(fault: NetworkFault): void {
    const world = this.#world;
    const isActive = isWorseThanModel(fault, world.initialModel);
    if (!('node' in fault) || fault.node === undefined) {
      world.networkChangedAt = world.now;
      if (isActive) world.networkFaults.add(fault.type);
      else world.networkFaults.delete(fault.type);
      return;
    }
    setNodeFault(this.#affectedNode(fault.node), fault.type, isActive);
  }

  #crash(node: SimNode<P, E>): void {
    if (node.isAlive) this.#lifecycle.kill(node);
  }

  #restart(node: SimNode<P, E>, { saved = 'kept', address }: Restart): void {
    this.#crash(node);
    if (address !== undefined) node.address = address;
    if (saved === 'kept') this.#lifecycle.tearLog(node);
    else node.log = undefined;
    this.#lifecycle.createInstance(node);
    this.#lifecycle.ensureStarted(node);
  }

  #pause(node: SimNode<P, E>): void {
    if (node.state !== NodeState.Up) return;
    node.state = NodeState.Paused;
    this.#holdInput(node);
    node.overdueTimers = [];
  }

  #resume(node: SimNode<P, E>): void {
    if (node.state !== NodeState.Paused) return;
    node.state = NodeState.Up;
    if (node.outbox === undefined) this.#deliverInbox(node);
    const overdue = node.overdueTimers ?? [];
    node.overdueTimers = undefined;
    this.#whileAlive(node, overdue, (run) => this.#handlers.runTimer(node, run));
  }

  #starve(node: SimNode<P, E>): void {
    if (!node.isListening) return;
    this.#holdInput(node);
    node.outbox ??= [];
  }

  #holdInput(node: SimNode<P, E>): void {
    node.inbox ??= this.#world.cpu?.takeInput(node.index) ?? [];
  }

  /** If computing was free, all other nodes get a core each. */
  #throttle(node: SimNode<P, E>, quota: number): void {
    checkQuota('throttle', quota);
    (this.#world.cpu ??= new Cpu(this.#world, {})).throttle(node.index, quota);
    setNodeFault(node, 'throttle', quota < 1);
  }

  #feed(node: SimNode<P, E>): void {
    const { outbox } = node;
    if (outbox === undefined) return;
    node.outbox = undefined;
    for (const run of outbox) run();
    if (node.state !== NodeState.Paused) this.#deliverInbox(node);
  }

  #deliverInbox(node: SimNode<P, E>): void {
    const inbox = node.inbox ?? [];
    node.inbox = undefined;
    this.#whileAlive(node, inbox, (run) => this.#handlers.deliver(node, run));
  }

  /** Runs the tasks of one instance. Each task may stop the node, and so end the rest. */
  #whileAlive(
    node: SimNode<P, E>,
    waiting: readonly (() => void)[],
    take: (run: () => void) => void,
  ): void {
    const { instance } = node;
    for (const run of waiting) if (node.instance === instance && node.isAlive) take(run);
  }

  #tcpPort(node: SimNode<P, E>, is: TcpFault | 'sound'): void {
    node.tcpFault = is === 'sound' ? undefined : is;
    node.tcpFaultCount++;
    if (is === 'accepts-and-closes') this.#streams.closeAccepted(node);
  }

  #restartListener(node: SimNode<P, E>, forMs: number): void {
    this.#streams.closeAccepted(node);
    node.tcpFault = 'rejects';
    const changes = ++node.tcpFaultCount;
    this.#world.runAfter(forMs, () => {
      if (node.tcpFaultCount !== changes) return; // Another fault changed the port meanwhile.
      node.tcpFault = undefined;
      node.lastFaultAt = this.#world.now;
    });
  }

  #drift(node: SimNode<P, E>, rate: number): void {
    if (!(rate > 0 && rate < Infinity)) {
      throw new UsageError('BAD_OPTION', `drift: expected a rate above 0, not ${rate}`);
    }
    const { now } = this.#world;
    node.clock ??= new DriftingClock(now);
    node.clock.setRate(rate, now);
    setNodeFault(node, 'drift', Math.abs(rate - 1) > DRIFT_TOLERATED);
  }

  /** Finds the node and records the time of the fault. */
  #affectedNode(name: string): SimNode<P, E> {
    const node = this.#findNode(name);
    node.lastFaultAt = this.#world.now;
    return node;
  }

  #findNode(name: string): SimNode<P, E> {
    const node = this.#world.findNode(name);
    if (node === undefined) throw new UsageError('BAD_OPTION', `there is no node "${name}"`);
    return node;
  }
}

/** Records that a fault of this type begins or ends at a node. */
function setNodeFault<P, E>(node: SimNode<P, E>, type: Fault['type'], isActive: boolean): void {
  if (isActive) node.activeFaults = (node.activeFaults ?? new Set()).add(type);
  else node.activeFaults?.delete(type);
}
