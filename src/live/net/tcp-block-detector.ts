import type { Address } from '../../core/index.ts';

const FAILURES_MIN = 3;

const FAILED_TARGETS_MAX = 64;

/** The last packets of a node that ends can be read after its connections have failed. */
const LAST_PACKETS_MS = 1000;

/**
 * Detects if outgoing TCP connections are blocked.
 *
 * One failed dial proves nothing, because the other node may be dead. TCP is blocked if three dials
 * in a row have failed, and a packet from each of these nodes arrived well afterwards. The
 * next successful dial ends that.
 */
export class TcpBlockDetector {
  readonly #onChange: (isBlocked: boolean) => void;
  readonly #now: () => number;
  /** Time of the failed dial to each node that may be dead, because it has sent no packet since. */
  readonly #failedTargets = new Map<Address, number>();
  #failures = 0;
  #isBlocked = false;

  constructor(now: () => number, onChange: (isBlocked: boolean) => void) {
    this.#now = now;
    this.#onChange = onChange;
  }

  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  handleDialFailure(address: Address): void {
    const targets = this.#failedTargets;
    if (targets.size < FAILED_TARGETS_MAX && !targets.has(address))
      targets.set(address, this.#now());
  }

  /** Takes back the last failure, because the port was open: the node is busy, or TLS refused. */
  handleDialAccepted(address: Address): void {
    this.#failedTargets.delete(address);
  }

  handlePacketFrom(address: Address): void {
    const failedMs = this.#failedTargets.size === 0 ? undefined : this.#failedTargets.get(address);
    if (failedMs === undefined || this.#now() - failedMs < LAST_PACKETS_MS) return;
    this.#failedTargets.delete(address);
    this.#failures++;
    if (this.#isBlocked || this.#failures < FAILURES_MIN) return;
    this.#isBlocked = true;
    this.#onChange(true);
  }

  handleDialOpened(): void {
    this.#failedTargets.clear();
    this.#failures = 0;
    if (!this.#isBlocked) return;
    this.#isBlocked = false;
    this.#onChange(false);
  }
}
