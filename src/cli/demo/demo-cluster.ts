import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { AgentEvent } from '../../agent/client/messages.ts';
import type { NodeId } from '../../core/index.ts';
import type { ImpairmentSettings } from '../../core/network/impairment-settings.ts';
import { ExitCode } from '../exit-codes.ts';
import { AgentProcess, StartError } from './agent-process.ts';
import type { ApplicationCommand, ApplicationFacts, ApplicationOptions } from './demo-messages.ts';
import { ReportedStatuses } from './reported-statuses.ts';

/** A node of the demo. After a restart it has the same object and a new process. */
export interface DemoNode {
  readonly name: string;
  state: 'starting' | 'up' | 'down';
  process: AgentProcess | undefined;
  address: string;
  nodeId: NodeId;
  pid: number;
  /** What its latest process has reported. */
  facts: ApplicationFacts;
  /** Bytes sent per second over UDP and TCP, averaged over the last samples. */
  sent: number | undefined;
  readonly samples: { readonly atMs: number; readonly bytes: number }[];
}

export interface DemoObserver {
  handleEvent(node: DemoNode, event: AgentEvent): void;
  handleFacts(node: DemoNode, change: ApplicationFacts): void;
  /** A process has ended that the demo did not kill. */
  handleExit(node: DemoNode): void;
}

/** The nodes of the demo, their processes, and the statuses that each reports. */
export class DemoCluster {
  readonly nodes: readonly DemoNode[];
  readonly reportedStatuses = new ReportedStatuses();
  /** One side of a partition. Empty without one. */
  #separated: ReadonlySet<DemoNode> = new Set();
  readonly #folder: string;
  readonly #observer: DemoObserver;
  readonly #loss: number;

  /**
   * @param folder for the control sockets, and for the processes to find each other
   * @param loss fraction of packets that each agent drops
   */
  constructor(count: number, folder: string, loss: number, observer: DemoObserver) {
    this.#folder = folder;
    this.#loss = loss;
    this.#observer = observer;
    this.nodes = Array.from({ length: count }, (_, i) => ({
      name: NAMES[i] ?? `n${i + 1}`,
      state: 'down',
      process: undefined,
      address: ANY_PORT,
      nodeId: '',
      pid: 0,
      facts: {},
      sent: undefined,
      samples: [],
    }));
  }

  get running(): DemoNode[] {
    return this.nodes.filter(({ state }) => state === 'up');
  }

  /** Nodes that have the cache, offer the service and compete for the lock. */
  get servers(): DemoNode[] {
    return this.nodes.slice(0, SERVERS_MAX);
  }

  get holder(): DemoNode | undefined {
    return this.running.find(({ facts }) => facts.holdsLock);
  }

  send(command: ApplicationCommand, nodes: readonly DemoNode[]): void {
    for (const { process } of nodes) process?.send(command);
  }

  /** Number of running nodes that list all running nodes as alive. */
  get convergedCount(): number {
    const { running } = this;
    const instances = new Map(running.map(({ name, nodeId }) => [name, nodeId]));
    return running.filter(({ name }) => this.reportedStatuses.seesAllAlive(name, instances)).length;
  }

  /** True if `observer` lists all `subjects` as dead; with `lost`, as dead or suspect. */
  listsAllFailed(observer: string, subjects: readonly DemoNode[], how: 'dead' | 'lost'): boolean {
    return subjects.every(({ name }) => {
      const status = this.reportedStatuses.find(observer, name)?.status;
      return status === 'dead' || (how === 'lost' && status === 'suspect');
    });
  }

  /** Starts a process at the last address of the node. Resolves when it has joined. */
  async start(node: DemoNode): Promise<void> {
    try {
      await this.#start(node);
    } catch (error) {
      if (!(error instanceof StartError) || error.code !== ExitCode.PortInUse) throw error;
      node.address = ANY_PORT; // Another process uses the last port.
      await this.#start(node);
    }
  }

  /** Starts a node again. It gets in line for the lock, and publishes a traced event. */
  async restart(node: DemoNode): Promise<void> {
    await this.start(node);
    this.send('lock', [node]);
    this.send('publish', [node]);
  }

  kill(node: DemoNode): void {
    const { process } = node;
    node.process = undefined;
    process?.kill();
    this.#markDown(node);
  }

  /** Nodes on one side of the partition. Empty without one. */
  get separated(): readonly DemoNode[] {
    return [...this.#separated];
  }

  /** Blocks all traffic between these nodes and the others. Connections are refused. */
  async partition(half: readonly DemoNode[]): Promise<void> {
    this.#separated = new Set(half);
    await Promise.all(this.running.map(async (node) => this.#impair(node)));
  }

  /** Ends the partition. The packet loss of the demo stays. */
  async heal(): Promise<void> {
    await this.partition([]);
  }

  /** Nodes on the same side of a partition, the node itself included. */
  #sideOf(node: DemoNode): readonly DemoNode[] {
    const isInside = this.#separated.has(node);
    return this.nodes.filter((other) => this.#separated.has(other) === isInside);
  }

  async #impair(node: DemoNode): Promise<void> {
    const side = this.#sideOf(node);
    const cut = this.nodes.filter((other) => !side.includes(other)).map(({ address }) => address);
    const settings: ImpairmentSettings = cut.length === 0 ? {} : { cut, mode: 'reject' };
    // Only outgoing packets, so each packet can be dropped once.
    const loss = this.#loss === 0 ? {} : { loss: this.#loss, direction: 'out' as const };
    try {
      await node.process?.client.impair({ ...settings, ...loss });
    } catch (error) {
      if (node.state === 'up' && node.process !== undefined) throw error;
      // The process has just been killed.
    }
  }

  /** Synchronous, because it also runs when this process exits. */
  killAll(): void {
    for (const node of this.nodes) {
      node.process?.kill();
      node.process = undefined;
    }
  }

  /** Updates the traffic of each node from its counters. */
  async measureTraffic(): Promise<void> {
    await Promise.all(
      this.running.map(async (node) => {
        const info = await node.process?.client.info().catch(() => undefined);
        if (info === undefined) return; // The process has just been killed.
        const { packetBytesOut, streamBytesOut } = info.counters;
        const { samples } = node;
        samples.push({ atMs: performance.now(), bytes: packetBytesOut + streamBytesOut });
        if (samples.length > SAMPLES_MAX) samples.shift();
        const [first, last] = [samples[0], samples.at(-1)];
        if (first === undefined || last === undefined || first === last) return;
        node.sent = ((last.bytes - first.bytes) * 1000) / (last.atMs - first.atMs);
      }),
    );
  }

  async #start(node: DemoNode): Promise<void> {
    const { name, address } = node;
    const socket = join(this.#folder, `${name}.sock`);
    const tags = { role: this.nodes.indexOf(node) % 2 === 0 ? 'web' : 'worker' };
    const options: ApplicationOptions = {
      name,
      bind: address,
      tags,
      serves: this.servers.includes(node),
      socket,
      folder: this.#folder,
    };
    const command = [PROGRAM, 'demo', '--as-node', JSON.stringify(options)];
    const process = new AgentProcess({ command, socket });
    node.process = process;
    node.state = 'starting';
    const info = await process.ready;
    node.state = 'up';
    node.address = info.address ?? ANY_PORT;
    node.nodeId = info.nodeId ?? '';
    node.pid = info.pid;
    node.facts = {};
    process.readLines((line) => {
      if (node.process !== process) return;
      const change = JSON.parse(line) as ApplicationFacts;
      node.facts = { ...node.facts, ...change };
      this.#observer.handleFacts(node, change);
    });
    this.send('watch', [node]);
    if (this.#loss > 0 || this.#separated.size > 0) await this.#impair(node);
    void process.follow((event) => {
      if (node.process !== process) return; // Event of a process that was killed.
      this.reportedStatuses.applyEvent(name, event);
      this.#observer.handleEvent(node, event);
    });
    void process.ended.then(() => {
      if (node.process !== process) return;
      node.process = undefined;
      this.#markDown(node);
      return this.#observer.handleExit(node);
    });
  }

  #markDown(node: DemoNode): void {
    node.state = 'down';
    node.sent = undefined;
    node.samples.length = 0;
    this.reportedStatuses.forget(node.name);
  }
}

const PROGRAM = fileURLToPath(new URL('../../entries/program.js', import.meta.url));
const ANY_PORT = '127.0.0.1:0';
/** Caches, checks and leases in all nodes of a large demo would overload a small machine. */
const SERVERS_MAX = 5;
/** One sample per second: enough to average over several probes. */
const SAMPLES_MAX = 8;

/** Short names that are easy to distinguish. */
const NAMES: readonly string[] =
  'ash elm fir oak yew bay box fig hop ivy koa nut pea rye sal tea gum haw may dill'.split(' ');
