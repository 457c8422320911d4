/**
 * A machine of a simulated world: an IP address, a host name, a disk, and one process with its
 * nodes. For programs, 127.0.0.1 and 0.0.0.0 are the machine itself.
 */
import type { NodeInstanceOptions } from '../../cluster/platform.ts';
import { HearsayError, formatAddress, isLoopback, portOf } from '../../core/index.ts';
import type { Address } from '../../core/index.ts';
import type { NormalizedOptions } from './node-options.ts';
import type { ProgramRun } from './program-run.ts';
import { SimulatedNodeInstance, type HearsaySimHost } from './simulated-node-instance.ts';

/** First ephemeral port of Linux. */
const EPHEMERAL_PORT_FIRST = 32_768;

/** A place for one node. It stays with the machine, and is used again after a crash. */
interface NodeSlot {
  readonly host: HearsaySimHost;
  /** Data directory of the node, if it saves anything. */
  dataDir: string | undefined;
  /** Name and cluster of the node that owns `dataDir`. */
  owner: string;
  /** True after a crash, because the last record may then be cut. */
  isLogTorn: boolean;
  instance: SimulatedNodeInstance | undefined;
}

export class Machine {
  readonly name: string;
  #ip: string;
  readonly #addHost: (node: string) => HearsaySimHost;
  readonly #slots: NodeSlot[] = [];
  #portsGiven = 0;
  #wipes = 0;

  /** `add` adds a node without an instance to the simulation. */
  constructor(name: string, ip: string, add: (node: string) => HearsaySimHost) {
    this.name = name;
    this.#ip = ip;
    this.#addHost = add;
    this.#addSlot(); // Allows faults for a machine on which no node runs yet.
  }

  get ip(): string {
    return this.#ip;
  }

  /** Names of its nodes in the simulation. */
  get nodes(): readonly string[] {
    return this.#slots.map(({ host }) => host.name);
  }

  /** Current or last addresses of its nodes. */
  get addresses(): readonly (readonly [node: string, address: Address])[] {
    return this.#slots.map(({ host }) => [host.name, host.address] as const);
  }

  moveTo(ip: string): void {
    this.#ip = ip;
  }

  /** Starts a node for a program on this machine. */
  open(
    run: ProgramRun,
    options: NormalizedOptions,
    instanceStart: NodeInstanceOptions,
  ): SimulatedNodeInstance {
    const address = this.#addressFor(options);
    const own = this.#ownSlot(options);
    const slot = own ?? this.#freeSlot();
    slot.instance?.detach();
    slot.host.startInstance({
      config: { ...options.config, ...instanceStart },
      member: options.name,
      cluster: options.cluster,
      address,
      saved: own === undefined ? 'wiped' : own.isLogTorn ? 'torn' : 'kept',
    });
    slot.dataDir = options.dataDir;
    slot.owner = ownerOf(options);
    slot.isLogTorn = false;
    slot.instance = new SimulatedNodeInstance(slot.host, run);
    return slot.instance;
  }

  /** Ends the nodes of a crashed process. The disk stays. */
  handleCrash(): void {
    for (const slot of this.#slots) {
      slot.instance?.detach();
      slot.instance = undefined;
      slot.isLogTorn = true;
    }
  }

  /** Changes when the disk is wiped. */
  get diskId(): string {
    return `${this.name} ${this.#wipes}`;
  }

  wipeDisk(): void {
    this.#wipes++;
    for (const slot of this.#slots) slot.dataDir = undefined;
  }

  #addressFor({ bind, advertise }: NormalizedOptions): Address {
    const { host, port } = bind;
    const isOwn = isLoopback(host) || ANY_HOST.has(host) || host === this.#ip;
    if (!isOwn) {
      const text = `bind: machine "${this.name}" has ${this.#ip}, not ${host}`;
      throw new HearsayError('ADDRESS_UNAVAILABLE', text);
    }
    const taken = this.#slots.filter(({ host }) => host.isUp).map(({ host }) => host.address);
    const address = this.#addressAt(port === 0 ? this.#ephemeralPort() : port);
    if (taken.includes(address)) {
      throw new HearsayError('PORT_IN_USE', `bind: another node is listening on ${address}`);
    }
    if (advertise === undefined) return address;
    const advertisedPort = advertise.port || portOf(address);
    return formatAddress(advertise.host, advertisedPort) ?? this.#addressAt(advertisedPort);
  }

  #addressAt(port: number): Address {
    return formatAddress(this.#ip, port) as Address; // Host and port were checked before.
  }

  #ephemeralPort(): number {
    return EPHEMERAL_PORT_FIRST + this.#portsGiven++;
  }

  /** The slot with this data directory. */
  #ownSlot({ dataDir, name, cluster }: NormalizedOptions): NodeSlot | undefined {
    if (dataDir === undefined) return undefined;
    const own = this.#slots.find((slot) => slot.dataDir === dataDir);
    if (own?.host.isUp === true) {
      throw new HearsayError('DATA_DIR_TAKEN', `dataDir: another node is using ${dataDir}`);
    }
    if (own !== undefined && own.owner !== ownerOf({ name, cluster })) {
      throw new HearsayError('DATA_DIR_FOREIGN', `dataDir: ${dataDir} belongs to ${own.owner}`);
    }
    return own;
  }

  #freeSlot(): NodeSlot {
    const free = this.#slots.find((slot) => !slot.host.isUp && slot.dataDir === undefined);
    return free ?? this.#addSlot();
  }

  #addSlot(): NodeSlot {
    const number = this.#slots.length + 1;
    const host = this.#addHost(number === 1 ? this.name : `${this.name}/${number}`);
    const slot: NodeSlot = {
      host,
      dataDir: undefined,
      owner: '',
      isLogTorn: false,
      instance: undefined,
    };
    this.#slots.push(slot);
    return slot;
  }
}

function ownerOf({ name, cluster }: Pick<NormalizedOptions, 'name' | 'cluster'>): string {
  return `${name} of ${cluster}`;
}

const ANY_HOST: ReadonlySet<string> = new Set(['0.0.0.0', '::']);
