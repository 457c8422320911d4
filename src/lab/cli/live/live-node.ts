import { fileURLToPath } from 'node:url';
import type { AgentOptions } from '../../../agent/options/agent-options.ts';
import { HearsayError, hashText } from '../../../core/index.ts';
import type { Address, Membership, MemberView, Peer } from '../../../core/index.ts';
import type { ObservedHost } from '../../../sim/scenario/scenario-design.ts';
import type { CutFault, NetworkFault } from '../../../sim/faults/network-fault.ts';
import { AgentProcess } from '../../../cli/demo/agent-process.ts';
import type { AgentProgramOptions, AgentReport } from './agent-program.ts';
import type { Instances } from './instances.ts';

const PROGRAM = fileURLToPath(new URL('./agent-program.js', import.meta.url));

export interface NodeRunOptions {
  readonly index: number;
  readonly agent: AgentOptions & { readonly bind: Address; readonly seeds: readonly Address[] };
  /** For control sockets and data. */
  readonly folder: string;
  /** The simulated network, as it is now. */
  readonly network: () => Omit<AgentProgramOptions, 'agent'>;
  readonly instances: Instances;
  /** `atMs`: time in milliseconds since 1970. */
  readonly onEvent: (node: LiveNode, event: object, atMs: number) => void;
}

/** A node with real processes, one after another, and the member list of the current one. */
export class LiveNode implements ObservedHost {
  readonly name: string;
  readonly index: number;
  readonly address: Address;
  self: Peer = 0;
  isPaused = false;
  readonly #options: NodeRunOptions;
  readonly #members = new Map<string, MemberView>();
  /** Loaded processes of the next instances. */
  readonly #loaded: AgentProcess[] = [];
  #process: AgentProcess | undefined;
  readonly #all: AgentProcess[] = [];
  #dataDirs = 0;
  /** Traffic of ended processes, and of the current one. */
  #ended = NO_TRAFFIC;
  #current = NO_TRAFFIC;

  constructor(options: NodeRunOptions) {
    this.name = options.agent.name;
    this.index = options.index;
    this.address = options.agent.bind;
    this.#options = options;
  }

  get isUp(): boolean {
    return this.#process !== undefined;
  }

  get isFaultFree(): boolean {
    return this.isUp && !this.isPaused;
  }

  /** The control API of the running process. */
  get client(): AgentProcess['client'] | undefined {
    return this.#process?.client;
  }

  /** Messages and bytes sent by all processes, after `measureTraffic`. */
  get traffic(): Traffic {
    return sumOf(this.#ended, this.#current);
  }

  readonly protocol: Membership = {
    members: () => this.#members.values(),
    checksum: () => {
      let sum = 0;
      for (const { name, peer, start, status } of this.#members.values()) {
        if (status === 'alive' || status === 'suspect') sum += hashText(`${name} ${start}`, peer);
      }
      return sum >>> 0;
    },
    holdings: () => [],
  };

  /** Loads the process of the next instance, so that it can start at once. */
  async load(saved: 'kept' | 'wiped' = 'kept'): Promise<void> {
    const { agent, folder, index, network } = this.#options;
    if (saved === 'wiped') this.#dataDirs++;
    const socket = `${folder}/${index}-${this.#all.length}`;
    const dataDir = `${folder}/data-${index}-${this.#dataDirs}`;
    const options: AgentProgramOptions = { ...network(), agent: { ...agent, socket, dataDir } };
    const process = new AgentProcess({ command: [PROGRAM, JSON.stringify(options)], socket });
    this.#loaded.push(process);
    this.#all.push(process);
    void this.#watchEnd(process);
    await this.#waitUntilLoaded(process);
  }

  /**
   * Starts the loaded instance. A running one is killed first. Resolves when it sends its first
   * message, or runs alone.
   */
  async start(): Promise<void> {
    await this.kill();
    const process = this.#loaded.shift()!;
    await this.#waitUntilLoaded(process);
    this.#process = process;
    this.isPaused = false;
    const { agent, instances } = this.#options;
    this.self = instances.start(this.name);
    const started = new Promise<void>((resolve) => {
      process.readLines((line) => {
        const report = JSON.parse(line) as AgentReport;
        if (report.type === 'started') resolve();
        else if (this.#process === process) this.#handleReport(report);
      });
    });
    // Any other error belongs to the scenario, such as a kill during the join.
    const joined = process.client.join(agent.seeds).catch((error: HearsayError) => {
      if (error.code === 'PORT_IN_USE') throw error;
    });
    await Promise.race([started, joined]);
  }

  /** Ends the process without a word to the others. Resolves when its ports are free. */
  async kill(): Promise<void> {
    const process = this.#process;
    if (process === undefined) return;
    if (!this.isPaused) await this.measureTraffic();
    process.kill();
    this.#handleEnd();
    await process.ended;
  }

  async leave(): Promise<void> {
    const { client } = this;
    await this.measureTraffic();
    this.#handleEnd();
    await client?.leave();
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.isPaused = signal === 'SIGSTOP';
    this.#process?.signal(signal);
  }

  /** Passes a fault of the network to all processes. */
  send(fault: NetworkFault | CutFault): void {
    for (const process of [...this.#loaded, this.#process]) process?.send(JSON.stringify(fault));
  }

  /** Kills all processes at once, also those that are leaving. */
  killAll(): void {
    for (const process of this.#all) process.kill();
  }

  async measureTraffic(): Promise<void> {
    const info = await this.client?.info().catch(() => undefined);
    if (info === undefined) return;
    const { framesOut, packetBytesOut, packetsOut, streamBytesOut } = info.counters;
    const packets = Object.values(packetsOut).reduce((sum, count) => sum + count, 0);
    this.#current = { messages: packets + framesOut, bytes: packetBytesOut + streamBytesOut };
  }

  /** Updates the member list, and passes events on with instance numbers instead of nodeIds. */
  #handleReport(report: Exclude<AgentReport, { type: 'started' }>): void {
    const { onEvent } = this.#options;
    if (report.type === 'joined') {
      for (const member of report.members) this.#setMember(member);
    } else if (report.type === 'event-published') {
      onEvent(this, report, report.atMs);
    } else {
      onEvent(this, { ...report, member: this.#setMember(report.member) }, report.atMs);
    }
  }

  #setMember(member: Omit<MemberView, 'peer'> & { readonly nodeId: string }): MemberView {
    const view = { ...member, peer: this.#options.instances.peerOf(member) };
    this.#members.set(member.name, view);
    return view;
  }

  async #waitUntilLoaded(process: AgentProcess): Promise<void> {
    try {
      await process.ready;
    } catch (error) {
      const text = `${this.name} failed to start: ${(error as Error).message}`;
      throw new HearsayError('FAILED', text, { cause: error });
    }
  }

  /** Notices the end of a node that was evicted or has failed. */
  async #watchEnd(process: AgentProcess): Promise<void> {
    await process.ended;
    if (this.#process === process) this.#handleEnd();
  }

  #handleEnd(): void {
    this.#process = undefined;
    this.#members.clear();
    this.#ended = this.traffic;
    this.#current = NO_TRAFFIC;
  }
}

interface Traffic {
  readonly messages: number;
  readonly bytes: number;
}

const NO_TRAFFIC: Traffic = { messages: 0, bytes: 0 };

function sumOf(a: Traffic, b: Traffic): Traffic {
  return { messages: a.messages + b.messages, bytes: a.bytes + b.bytes };
}
