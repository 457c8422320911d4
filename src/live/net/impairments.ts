import { LOST, Network } from '../../core/network/network.ts';
import type { CutMode } from '../../core/network/partitions.ts';
import type { Direction, ImpairmentSettings } from '../../core/network/impairment-settings.ts';
import { UsageError, Xoshiro128, formatAddress, ipOf, parseAddress } from '../../core/index.ts';
import type { Address, Random } from '../../core/index.ts';
import { SystemRandom } from './system-random.ts';

/** Packets to an unknown node are dropped after the same time. */
const DELAY_MS_MAX = 10_000;

/** Minimum retransmission timeout of TCP in Linux. */
const RETRANSMIT_MS = 200;
const RETRANSMITS_MAX = 5;

/** Place of this node, unless a network with addresses is simulated. */
const LOCAL_NODE = '';

const UNIMPAIRED = new Network<string>({ latency: { type: 'constant', ms: 0 } });

/**
 * Injects faults between a live node and its sockets, using the simulator's network model.
 *
 * Packets can be dropped, delayed or blocked. Streams don't lose data: a lost segment adds 200 ms
 * of delay, doubling with each further loss. A cut breaks open streams. The OS still accepts
 * connections to this node, so a blocked TCP port accepts and then closes them.
 */
export class Impairments {
  readonly #random: Random;
  #settings: ImpairmentSettings | undefined;
  #network = UNIMPAIRED;
  /** Undefined if each address is a place of its own in the network. */
  #cutTargets: ReadonlySet<string> | undefined = new Set();
  /** Place of this node in the network. */
  #localNode = LOCAL_NODE;

  constructor(seed = new SystemRandom().u32()) {
    this.#random = new Xoshiro128(seed, 'impairments');
  }

  get isOn(): boolean {
    return this.#settings !== undefined;
  }

  /** Undefined if nothing is impaired. */
  get settings(): ImpairmentSettings | undefined {
    return this.#settings;
  }

  /**
   * Replaces the settings. Undefined or `{}` clears all impairments.
   *
   * @throws UsageError BAD_OPTION
   */
  set(settings: ImpairmentSettings | undefined): void {
    const { cut = [], delayMs = 0, jitterMs = 0, loss = 0, mode = 'drop' } = settings ?? {};
    checkDelay('delayMs', delayMs);
    checkDelay('jitterMs', jitterMs);
    const latency = { type: 'uniform', minMs: delayMs, maxMs: delayMs + jitterMs } as const;
    const network = new Network<string>({ latency, loss });
    const cutTargets = cut.map(parseCutTarget);
    network.partitions.cut('cut', [cutTargets], mode);
    this.#network = network;
    this.#cutTargets = new Set(cutTargets);
    this.#localNode = LOCAL_NODE;
    const isEmpty = Object.values(settings ?? {}).every((value) => value === undefined);
    this.#settings = isEmpty ? undefined : settings;
  }

  /**
   * Applies a multi-node network model to outgoing traffic. All nodes must use the same model.
   *
   * @internal
   * @param self this node's address
   */
  simulate(network: Network<Address>, self: Address): void {
    this.#network = network;
    this.#cutTargets = undefined;
    this.#localNode = self;
    this.#settings = { direction: 'out' };
  }

  /** Returns a packet's delay in ms, or a negative number if it's lost. */
  packetMs(direction: Direction, remote: Address): number {
    if (!this.#affects(direction)) return 0;
    if (this.#blocks('udp')) return LOST;
    return this.#decide(direction, remote);
  }

  /** Returns the delay of stream data in ms. */
  streamMs(direction: Direction, remote: Address): number {
    return this.#affects(direction) ? this.#retransmittedMs(direction, remote) : 0;
  }

  /** Returns how long the other machine takes to refuse a connection. */
  refusalMs(remote: Address): number {
    // A closed port simulates no network, so this node simulates the way back, too.
    const isSimulated = this.#cutTargets === undefined;
    const backMs = isSimulated ? this.#retransmittedMs('in', remote) : this.streamMs('in', remote);
    return this.streamMs('out', remote) + backMs;
  }

  #retransmittedMs(direction: Direction, remote: Address): number {
    let waitedMs = 0;
    for (let i = 0; i < RETRANSMITS_MAX; i++) {
      const delayMs = this.#decide(direction, remote);
      if (delayMs >= 0) return waitedMs + delayMs;
      waitedMs += RETRANSMIT_MS * 2 ** i;
    }
    return waitedMs;
  }

  /**
   * Returns undefined if streams to this address work. A one-way cut also breaks them, because TCP
   * needs both directions.
   *
   * @param direction `out` if this node opens the stream
   */
  streamCut(direction: Direction, remote: Address): CutMode | undefined {
    if (this.#settings === undefined) return undefined;
    const { mode = 'drop' } = this.#settings;
    if (this.#blocks('tcp') && this.#affects(direction)) return mode;
    const { partitions } = this.#network;
    const place = this.#placeOf(remote);
    return partitions.between(this.#localNode, place) ?? partitions.between(place, this.#localNode);
  }

  #decide(direction: Direction, remote: Address): number {
    const place = this.#placeOf(remote);
    return direction === 'out'
      ? this.#network.decide(this.#localNode, place, this.#random)
      : this.#network.decide(place, this.#localNode, this.#random);
  }

  #affects(direction: Direction): boolean {
    if (this.#settings === undefined) return false;
    const { direction: affected = 'both' } = this.#settings;
    return affected === 'both' || affected === direction;
  }

  #blocks(what: 'udp' | 'tcp'): boolean {
    return this.#settings?.block?.includes(what) === true;
  }

  /** A cut names an address, or an IP for all its ports. */
  #placeOf(address: Address): string {
    return this.#cutTargets?.has(address) === false ? ipOf(address) : address;
  }
}

function checkDelay(name: string, ms: number): void {
  if (ms >= 0 && ms <= DELAY_MS_MAX) return;
  throw new UsageError('BAD_OPTION', `${name}: expected 0 to ${DELAY_MS_MAX} ms, not ${ms}`);
}

/** Returns a canonical address or IP. */
function parseCutTarget(text: string): string {
  const address = parseAddress(text);
  if (address !== undefined) return address;
  const ipOnly = formatAddress(text, 1);
  if (ipOnly !== undefined) return ipOf(ipOnly);
  throw new UsageError('BAD_OPTION', `cut: expected ip:port or an IP address, not ${text}`);
}
