import type { Address } from '../../core/index.ts';

const FAILURES_MIN = 3;

const FAILED_TARGETS_MAX = 64;

/**
 * Detects if outgoing TCP connections are blocked.
 *
 * One failed dial proves nothing, because the other node may be dead. TCP is blocked if three dials
 * in a row have failed, and a packet from each of these nodes arrived afterwards. The next
 * successful dial ends that.
 */
export class TcpBlockDetector {
  readonly #onChange: (isBlocked: boolean) => void;
  /** Nodes that may be dead, because no packet has arrived since the failed dial. */
  readonly #failedTargets = new Set<Address>();
  #failures = 0;
  #isBlocked = false;

  constructor(onChange: (isBlocked: boolean) => void) {
    this.#onChange = onChange;
  }

  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  handleDialFailure(address: Address): void {
    if (this.#failedTargets.size < FAILED_TARGETS_MAX) this.#failedTargets.add(address);
  }

  /** Takes back the last failure, because the port was open: TLS may have refused the stream. */
  handleDialAccepted(address: Address): void {
    this.#failedTargets.delete(address);
  }

  handlePacketFrom(address: Address): void {
    if (this.#failedTargets.size === 0 || !this.#failedTargets.delete(address)) return;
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
