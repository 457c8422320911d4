/** Watches the ports of missing processes, and warns of those that stay missing. */
import { portOf, type Address } from '../../core/index.ts';
import { listedNames } from '../../core/listed-names.ts';
import type { Candidates } from '../../membership/discovery/candidates.ts';
import { isLasting, type MissingProcess } from '../../membership/list/missing-process.ts';
import type { EventRouter, NodeEvent } from '../../membership/api/node-handle.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Platform } from '../platform.ts';
import type { HearsayEnv, HearsayEvent } from '../protocol/features.ts';

/** A process that is running but isn't a live member, as reported by the API and the CLI. */
export interface ShownProcess {
  readonly address: string;
  /** Its member name, or null if the reporting node has never seen it as a member. */
  readonly name: string | null;
  /** Evidence that it's running: its socket accepts connections, or it renews its referee entry. */
  readonly sign: 'accepts' | 'renews';
}

interface WatchingNode {
  readonly events: Pick<EventRouter<HearsayEvent | NodeEvent>, 'on'>;
  readonly platform: Platform;
  readonly last: NodeInstance | undefined;
  readonly phase: string;
  warn(text: string): void;
}

export class PortWatches {
  readonly #node: WatchingNode;
  /** Calls `warn` soon, or later if this process is late itself. */
  readonly #hold: (warn: () => void) => void;
  /** Stops the watch of each address. */
  readonly #watches = new Map<Address, () => void>();
  /** Addresses of the missing processes that a warning has named. */
  readonly #told = new Set<Address>();
  #isWarningDue = false;

  constructor(node: WatchingNode, hold: (warn: () => void) => void) {
    const { events } = node;
    this.#node = node;
    this.#hold = hold;
    events.on('instance-ended', () => {
      this.#isWarningDue = false;
      this.#watch(new Set());
    });
    events.on('missing-changed', () => this.#handleChange());
    events.on('introduced', ({ address, nodeId }) => {
      this.#tell((table, env) => table.handleAnswer(env, address, nodeId));
    });
    events.on('rejected', ({ reason, source }) => {
      if (FOREIGN.test(reason)) this.#tell((table, env) => table.handleForeign(env, source));
    });
    events.on('identity-refused', ({ by }) => {
      if (by !== undefined) this.#tell((table, env) => table.handleForeign(env, by));
    });
  }

  /**
   * Returns a clause for a warning about the processes whose data this node lacks, if there are
   * any. They then get no warning of their own.
   */
  explainWait(): string | undefined {
    const earlier = this.#missing.filter(({ isEarlier, sign }) => isEarlier && sign);
    return this.#explain(earlier);
  }

  get #missing(): readonly MissingProcess[] {
    return this.#node.last!.protocol.missing;
  }

  #tell(run: (table: Candidates, env: HearsayEnv) => void): void {
    const instance = this.#node.last!;
    if (instance.phase !== 'stopped')
      instance.host.call(({ candidates }, env) => candidates && run(candidates, env));
  }

  #handleChange(): void {
    const node = this.#node;
    if (node.last?.phase === 'stopped') return;
    const { missing, watched } = node.last!.protocol.candidates!;
    this.#watch(watched);
    const addresses = new Set(missing.map(({ address }) => address));
    for (const address of this.#told) if (!addresses.has(address)) this.#told.delete(address);
    if (this.#isWarningDue || this.#untold.length === 0) return;
    this.#isWarningDue = true;
    this.#hold(() => {
      this.#isWarningDue = false;
      const text = this.#explain(this.#untold);
      if (text !== undefined) node.warn(text);
    });
  }

  /** A join reports its seeds itself. */
  get #untold(): MissingProcess[] {
    if (this.#node.phase !== 'running') return [];
    return this.#missing.filter((one) => isLasting(one) && !this.#told.has(one.address));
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
    const { platform } = this.#node;
    const delayMs = this.#watches.size < PROMPT_WATCHES ? REPLY_MS : SLOW_REPLY_MS;
    let stop = platform.after(delayMs, () => {
      stop = platform.watchPort(address, (result) => {
        this.#tell((table, env) => table.handlePort(env, address, result));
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
  const pids = [
    ...new Set(processes.flatMap((one) => ('pid' in one && one.pid ? `${one.pid}` : []))),
  ];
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
