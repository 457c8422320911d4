import { episodesOf, inForce, type Episode } from '../../../../sim/scenario/episodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import type { Joiner } from './joiner.ts';

/** Tells from a scenario's faults when a process was able to communicate. */
export class Disturbances {
  readonly #roundTripMs: number;
  readonly #episodes: readonly Episode<'pause' | 'cut'>[];
  readonly #faults: Scenario['faults'];
  readonly #throttles: readonly Episode<'throttle'>[];
  readonly #sharesCores: boolean;
  readonly #speed: number;

  constructor({ cpu, faults, network: { latency, loss = 0 } }: Scenario) {
    const latencyMs = 'maxMs' in latency ? latency.maxMs : 'ms' in latency ? latency.ms : 0;
    this.#roundTripMs = loss > 0 ? RETRANSMISSION_MS : TRIPS * latencyMs;
    this.#faults = faults.filter(({ type }) => type !== 'throttle');
    this.#throttles = episodesOf(faults, 'throttle');
    this.#sharesCores = cpu?.cores !== undefined;
    this.#speed = cpu?.speed ?? 1;
    this.#episodes = episodesOf(faults, 'pause', 'cut');
  }

  /** Time within which these processes get each other's reply, if neither is disturbed. */
  replyMs(pair: readonly Joiner[], atMs: number): number {
    return this.#roundTripMs + (this.slowDown(pair, atMs, atMs + QUEUE_MS) ? QUEUE_MS : 0);
  }

  /** True if any process has been paused or cut off. */
  haveBegun(atMs: number): boolean {
    return inForce(this.#episodes, 0, atMs).length > 0;
  }

  /** True if a firewall has rejected connections within this time. */
  haveRejected(fromMs: number, toMs: number): boolean {
    return inForce(this.#episodes, fromMs, toMs).some(
      ({ start }) => start.type === 'partition' && start.mode === 'reject',
    );
  }

  get hasOverloads(): boolean {
    return this.#sharesCores || this.#throttles.length > 0;
  }

  /** True if this process fails for good. Its machine's refusals could come from a firewall. */
  staysOff(name: string): boolean {
    const last = this.#faults.findLast((fault) => 'node' in fault && fault.node === name);
    return last?.type === 'power-off' || last?.type === 'crash';
  }

  /** True if the process was paused or cut off within this time. */
  isolate({ name }: Joiner, fromMs: number, toMs: number): boolean {
    return inForce(this.#episodes, fromMs, toMs).some(({ start }) =>
      start.type === 'partition'
        ? start.groups.flat().includes(name)
        : 'node' in start && start.node === name,
    );
  }

  /** True if one of these processes had less than a core of its own within this time. */
  slowDown(joiners: readonly Joiner[], fromMs: number, toMs: number): boolean {
    return this.#sharesCores || joiners.some((one) => this.throttle(one, fromMs, toMs));
  }

  /** True if the process had a CPU quota within this time. */
  throttle({ name }: Joiner, fromMs: number, toMs: number): boolean {
    return inForce(this.#throttles, fromMs, toMs).some(({ start }) => start.node === name);
  }

  /** True if its quota was so low that its messages waited for seconds, as in a pause. */
  starve({ name }: Joiner, fromMs: number, toMs: number): boolean {
    return inForce(this.#throttles, fromMs, toMs).some(
      ({ start }) => start.node === name && start.quota * this.#speed < STARVED,
    );
  }

  /** True if the process kept running throughout this time, and was never paused or cut off. */
  spare(joiner: Joiner, fromMs: number, toMs: number): boolean {
    return joiner.stopMs > toMs && !this.isolate(joiner, fromMs, toMs);
  }
}

/** One-way trips for a reply that needs a new connection. */
const TRIPS = 3;
/** Covers a lost SYN, or two losses of the same segment. */
const RETRANSMISSION_MS = 1500;
/** A reply waits behind other input at a process that is short of CPU. */
const QUEUE_MS = 1000;
/** With this share of a core, a process opens about ten connections a second. */
const STARVED = 0.01;
