/** Works out why each seed hasn't accepted a joining node, and explains it to the user. */
import { HearsayError, type Address, type HostEvent, type NodeId } from '../../core/index.ts';
import type { IdentityEvent } from '../../membership/contract/events.ts';
import { IDENTITY_FAULTS } from '../../membership/trust/identity-faults.ts';
import type { Logger } from '../events/logger.ts';
import type { HearsayEvent } from '../protocol/features.ts';
import { rejectionText } from './rejection-text.ts';
import { adviceForNames, adviceForSeeds, errorCodeOf } from './seed-problems.ts';
import { isFinal, isRefusal, PROBLEMS } from './seed-problems.ts';
import type { ProblemCode, SeedProblem } from './seed-problems.ts';

/** See `JoinAttemptOptions`. */
interface Options {
  readonly cluster: string;
  readonly retry: boolean;
  readonly startAloneAfterMs: number | undefined;
  readonly logger: Logger;
}

interface Attempt {
  seeds(): readonly string[];
  /** The addresses being contacted. */
  addresses(): readonly Address[];
  ownAddress(): Address | undefined;
  /** True once the seed's first lookup has finished, even if it failed. */
  isResolved(seed: string): boolean;
  /** The seed runs, but doesn't accept this node. */
  handleRejection(seed: Address): void;
  /** Called as soon as waiting can't help. */
  fail(error: HearsayError): void;
}

export class SeedDiagnosis {
  readonly #options: Options;
  readonly #attempt: Attempt;
  /** Why a seed has not accepted this node, by address or by seed as given. */
  readonly #problems = new Map<string, SeedProblem>();
  /** Contacted address of each seed that has answered. It can advertise another one. */
  readonly #contactedAt = new Map<NodeId, Address>();

  constructor(options: Options, attempt: Attempt) {
    this.#options = options;
    this.#attempt = attempt;
  }

  /** True if a seed has answered, but cannot accept this node. */
  get isRejected(): boolean {
    return [...this.#problems.values()].some(({ code }) => isRefusal(code));
  }

  isUnresolved(seed: string): boolean {
    return this.#problems.get(seed)?.code === 'UNRESOLVED';
  }

  /** @param failure why the name has no address, or undefined if it has one */
  noteLookup(seed: string, failure: string | undefined): void {
    if (failure !== undefined) this.#noteProblem(seed, 'UNRESOLVED', failure);
    else if (this.isUnresolved(seed)) this.forget(seed);
  }

  forget(seed: string): void {
    this.#problems.delete(seed);
  }

  handleEvent(event: HearsayEvent | HostEvent): void {
    const addresses = this.#attempt.addresses();
    const asksKnownMembers = this.#attempt.seeds().length === 0;
    if (event.type === 'rejected' && (asksKnownMembers || addresses.includes(event.source))) {
      if (event.reason === 'wrong-cluster') this.#noteProblem(event.source, 'WRONG_CLUSTER');
      if (event.reason === 'wrong-key') this.#noteProblem(event.source, 'WRONG_KEY');
      if (event.reason.startsWith('tls-')) {
        const why = `${PROBLEMS.TLS_REFUSED}: ${rejectionText(event.reason, event.detail)}`;
        const code = event.reason === 'tls-handshake' ? 'TLS_SUSPECTED' : 'TLS_REFUSED';
        this.#noteProblem(event.source, code, why);
      }
    }
    if (event.type === 'introduced' && addresses.includes(event.address)) {
      this.#contactedAt.set(event.nodeId, event.address);
    }
    if (event.type === 'stream-unanswered') this.#noteProblem(event.address, 'STREAM_CLOSED');
    if ('fault' in event) this.#noteIdentityProblem(event);
    if (event.type !== 'join-failed') return;
    const { code, seed } = event;
    if (code === 'STREAM_BLOCKED' && this.#problems.get(seed)?.code === 'STREAM_CLOSED') {
      // The seed runs, and its TCP port is open.
      return this.#noteProblem(seed, 'TLS_SUSPECTED');
    }
    if (code !== 'NAME_TAKEN') this.#noteProblem(seed, code);
  }

  /** Covers every node that was contacted, including previous peers that aren't seeds. */
  rejectionAdvice(): string {
    const codes = [...this.#problems.values()].map(({ code }) => code);
    return adviceForSeeds(codes, this.#options.cluster);
  }

  timeoutError(waitMs: number): HearsayError {
    return this.#refusalError() ?? new HearsayError('JOIN_TIMEOUT', this.timeoutText(waitMs));
  }

  timeoutText(waitMs: number): string {
    const { retry, startAloneAfterMs } = this.#options;
    const canStartAlone = startAloneAfterMs === undefined && !this.isRejected;
    const alone = canStartAlone ? ', or set `startAloneAfterMs` to start a new cluster' : '';
    const next = retry ? '; this node will keep trying' : ', or set `retry` to keep trying';
    const seeds = this.#describeSeeds(this.#advice() + alone + next);
    return `no seed accepted this node within ${waitMs / 1000} s: ${seeds}`;
  }

  #noteIdentityProblem(event: Extract<IdentityEvent, { fault: unknown }>): void {
    const isRefused = event.type === 'identity-refused';
    const advertised = isRefused ? event.by : event.isSender ? event.from : undefined;
    if (advertised === undefined) return;
    const seed = this.#contactedAt.get(event.nodeId) ?? advertised;
    const what = isRefused ? PROBLEMS.IDENTITY_REFUSED : 'is rejected by this node';
    this.#noteProblem(seed, 'IDENTITY_REFUSED', `${what}: ${IDENTITY_FAULTS[event.fault]}`);
  }

  #noteProblem(seed: string, code: ProblemCode, why: string = PROBLEMS[code]): void {
    const codes = Object.keys(PROBLEMS);
    const existing = this.#problems.get(seed);
    if (existing !== undefined && codes.indexOf(existing.code) >= codes.indexOf(code)) return;
    this.#problems.set(seed, { code, why });
    if (isRefusal(code) && this.#attempt.addresses().includes(seed))
      this.#attempt.handleRejection(seed);
    // Seeds start and end all the time. A join that fails for that reason lists them.
    const level = code === 'UNREACHABLE' || code === 'STREAM_CLOSED' ? 'info' : 'warn';
    if (why !== existing?.why) this.#options.logger[level](`seed ${seed} ${why}`);
    if (this.#options.retry || !this.#seedCodes().every(isFinal)) return;
    const error = this.#refusalError();
    if (error !== undefined) this.#attempt.fail(error);
  }

  /** Returns undefined unless every seed has refused this node. */
  #refusalError(): HearsayError | undefined {
    if (this.#attempt.addresses().length === 0) return undefined;
    const code = errorCodeOf(this.#seedCodes());
    return code && new HearsayError(code, this.#describeSeeds(this.#advice()));
  }

  #seedCodes(): (ProblemCode | undefined)[] {
    return this.#otherSeeds().map((seed) => this.#problems.get(seed)?.code);
  }

  #advice(): string {
    if (this.#attempt.addresses().length === 0) return adviceForNames([...this.#problems.values()]);
    return adviceForSeeds(this.#seedCodes(), this.#options.cluster);
  }

  #describeSeeds(hint: string): string {
    const seeds = this.#otherSeeds();
    const parts = seeds.slice(0, SEEDS_LISTED).map((seed) => {
      const isPending = this.#attempt.addresses().includes(seed) || this.#attempt.isResolved(seed);
      const state = isPending ? 'has not answered yet' : 'has not been resolved yet';
      return `${seed} ${this.#problems.get(seed)?.why ?? state}`;
    });
    if (seeds.length > SEEDS_LISTED) parts.push(`and ${seeds.length - SEEDS_LISTED} more`);
    return `${parts.join(', ')}; ${hint}`;
  }

  /** Addresses of the seeds without this node, and the seeds that are not fully resolved. */
  #otherSeeds(): string[] {
    const unresolved = this.#attempt
      .seeds()
      .filter((seed) => !this.#attempt.isResolved(seed) || this.isUnresolved(seed));
    const own = this.#attempt.ownAddress();
    return [...new Set([...this.#attempt.addresses(), ...unresolved])].filter(
      (seed) => seed !== own,
    );
  }
}

/** Seeds in an error message. */
const SEEDS_LISTED = 8;
