/** Watches the ports of missing processes, and warns of those that stay missing. */
import { portOf, type Address } from '../../core/index.ts';
import { listedNames } from '../../core/listed-names.ts';
import { isLasting, type MissingProcess } from '../../membership/list/missing-process.ts';
import type { FeatureHandle } from '../kit/feature-handle.ts';
import type { MissingFeature } from './protocol.ts';

/**
 * Opens a connection and keeps it. The kernel accepts for a blocked process, too. Reports true
 * then, and false if none is accepted soon or when it ends. Returns a function that stops this.
 */
export type WatchPort = (address: Address, report: (isOpen: boolean) => void) => () => void;

/** A process that is running but isn't a live member, as reported by the API and the CLI. */
export interface ShownProcess {
  readonly address: string;
  /** Its member name, or null if the reporting node has never seen it as a member. */
  readonly name: string | null;
  /** Evidence that it's running: its socket accepts connections, or it renews its referee entry. */
  readonly sign: 'accepts' | 'renews';
}

export interface MissingOptions {
  readonly watchPort: WatchPort;
  /** Time for which a join waits for the data of a missing process. */
  readonly waitMs: number;
  /** Calls `warn` soon, or later if this process is late itself. */
  readonly hold: (warn: () => void) => void;
}

export class MissingApi {
  readonly #handle: FeatureHandle<MissingFeature>;
  readonly #options: MissingOptions;
  /** Stops the watch of each address. */
  readonly #watches = new Map<Address, () => void>();
  /** Addresses of the missing processes that a warning has named. */
  readonly #told = new Set<Address>();
  #isWarningDue = false;

  constructor(handle: FeatureHandle<MissingFeature>, options: MissingOptions) {
    const { events } = handle;
    this.#handle = handle;
    this.#options = options;
    let update = handle.later();
    events.on('instance-opened', () => {
      this.#isWarningDue = false;
      update = handle.later({ whileLeaving: true });
      update((missing, env) => (missing.awaitedUntilMs = env.now + options.waitMs));
    });
    events.on('instance-ended', () => this.#watch(new Set()));
    events.on('missing-changed', () => this.#handleChange());
    events.on('introduced', ({ address, nodeId }) => {
      update((missing, env) => missing.handleAnswer(env, address, nodeId));
    });
    events.on('rejected', ({ reason, source }) => {
      if (FOREIGN.test(reason)) update((missing, env) => missing.handleForeign(env, source));
    });
    events.on('identity-refused', ({ by }) => {
      if (by !== undefined) update((missing, env) => missing.handleForeign(env, by));
    });
  }

  /**
   * Returns a clause for a warning about the processes whose data this node lacks, if there are
   * any. They then get no warning of their own.
   */
  explainWait(): string | undefined {
    const earlier = this.#handle.feature!.all.filter(({ isEarlier, sign }) => isEarlier && sign);
    return this.#explain(earlier);
  }

  #handleChange(): void {
    const { feature, node } = this.#handle;
    if (node.last?.phase === 'stopped') return;
    const { all, watched } = feature!;
    this.#watch(watched);
    const addresses = new Set(all.map(({ address }) => address));
    for (const address of this.#told) if (!addresses.has(address)) this.#told.delete(address);
    if (this.#isWarningDue || this.#untold.length === 0) return;
    this.#isWarningDue = true;
    this.#options.hold(() => {
      this.#isWarningDue = false;
      const text = this.#explain(this.#untold);
      if (text !== undefined) node.warn(text);
    });
  }

  /** A join reports its seeds itself. */
  get #untold(): MissingProcess[] {
    const { feature, node } = this.#handle;
    if (node.phase !== 'running') return [];
    return feature!.all.filter((one) => isLasting(one) && !this.#told.has(one.address));
  }

  /** Names the processes that share the cause of the first one. */
  #explain(processes: readonly MissingProcess[]): string | undefined {
    const [first] = processes;
    if (first === undefined) return undefined;
    const alike = processes.filter(({ sign }) => sign === first.sign);
    for (const { address } of alike) this.#told.add(address);
    return missingText(alike);
  }

  #watch(wanted: ReadonlySet<Address>): void {
    for (const [address, stop] of this.#watches) {
      if (wanted.has(address)) continue;
      stop();
      this.#watches.delete(address);
    }
    for (const address of wanted) {
      if (!this.#watches.has(address)) this.#watches.set(address, this.#watchSoon(address));
    }
  }

  #watchSoon(address: Address): () => void {
    const update = this.#handle.later({ whileLeaving: true });
    const delayMs = this.#watches.size < PROMPT_WATCHES ? REPLY_MS : SLOW_REPLY_MS;
    let stop = this.#handle.node.platform.after(delayMs, () => {
      stop = this.#options.watchPort(address, (isOpen) => {
        update((missing, env) => missing.handlePort(env, address, isOpen));
      });
    });
    return () => stop();
  }
}

/** Says what is wrong with processes that have the same sign, and what to do. */
export function missingText(processes: readonly (MissingProcess | ShownProcess)[]): string {
  const { address, sign } = processes[0]!;
  const names = processes.map(({ name, address }) => (name ? `${name} at ${address}` : address));
  const isOne = names.length === 1;
  const [noun, is, does, it] = isOne
    ? ['process', 'is', 'does', 'it']
    : ['processes', 'are', 'do', 'them'];
  const start = `the ${noun} ${listedNames(names)} ${is} running, but`;
  const pids = processes.flatMap((one) => ('pid' in one && one.pid ? `${one.pid}` : []));
  const stop = pids.length > 0 ? `stop ${it} (pid ${listedNames(pids)})` : `stop ${it}`;
  return sign === 'accepts'
    ? `${start} ${does} not answer: look for a blocked event loop or a debugger, or ${stop}`
    : `${start} this node cannot reach ${it}: open port ${portOf(address)} for UDP and TCP, or ` +
        'set `advertise` to an address that all processes can reach';
}

/** Reasons for rejected input that show another secret, another cluster or another program. */
const FOREIGN = /^(plain|key|wrong-key|wrong-cluster|length|tls-.*|identity-(?!author).*)$/;
/** Most processes are members by then, and need no connection. */
const REPLY_MS = 50;
/** With a long list, waiting longer saves a connection to each member if the join is slow. */
const PROMPT_WATCHES = 8;
const SLOW_REPLY_MS = 500;
