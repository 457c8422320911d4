/**
 * One row of the address table: what this node knows of a process that a source has listed.
 * `README.md` says what each state means for the first sync and the map.
 */
import { isLive, withoutStream, type Address, type NodeId } from '../../core/index.ts';
import type { Member } from '../contract/events.ts';
import { isGuest } from '../members/guest.ts';
import type { MissingProcess } from '../list/missing-process.ts';
import type { ListedProcess, PortResult } from './report.ts';

type State =
  | { readonly type: 'member'; readonly member: Member }
  | { readonly type: 'departed' | 'foreign' | 'silent' | 'refusing'; readonly seen: Evidence }
  | ({ readonly type: 'missing'; readonly seen: Evidence } & Pick<
      MissingProcess,
      'sign' | 'forMs'
    >);

/** What was seen since the process was listed, or was last a live member. */
interface Evidence {
  /** The last state of its own member. */
  readonly member?: Member | undefined;
  /** The instance that has last answered at its address. It may advertise another one. */
  readonly answeredBy?: NodeId;
  /** Why it won't be a member: it's in another cluster, or for example TCP to it is blocked. */
  readonly obstacle?: 'foreign' | 'rejecting';
  readonly port: PortResult | 'unchecked';
  /** True if the source sees that its socket accepts. */
  readonly accepts?: boolean;
  readonly hasRenewed?: boolean;
  /** -1 before a read. Reads count instead of time, so that a slow source gives more time. */
  readonly readsSinceRenewal: number;
}

export class Candidate {
  listed: ListedProcess;
  /** False if the source has dropped it. That proves no end: a blocked process renews nothing. */
  isListed = true;
  isEarlier = false;
  /** True if it has ever been a live member here. */
  isMet = false;
  #state: State = { type: 'missing', seen: UNCHECKED, sign: undefined, forMs: 0 };

  constructor(listed: ListedProcess) {
    this.listed = listed;
  }

  get state(): State['type'] {
    return this.#state.type;
  }

  get place(): Address {
    return withoutStream(this.listed.address);
  }

  /** The live member at its address, or else the last state of its own member. */
  get member(): Member | undefined {
    return this.#state.type === 'member' ? this.#state.member : this.#state.seen.member;
  }

  get nodeId(): NodeId | undefined {
    return this.listed.nodeId ?? this.#seen?.answeredBy ?? this.member?.nodeId;
  }

  get port(): Evidence['port'] {
    return this.#seen?.port ?? 'open';
  }

  get isClosed(): boolean {
    return this.port === 'refused' || this.port === 'silent';
  }

  get isRejecting(): boolean {
    return this.#seen?.obstacle === 'rejecting';
  }

  /** True if it has left, but still runs, so that it may be handing over its data. */
  get isLeaving(): boolean {
    const { accepts, member } = this.#seen ?? {};
    return accepts === true && member?.status === 'left' && !isGuest(member);
  }

  get missing(): MissingProcess | undefined {
    if (this.#state.type !== 'missing') return undefined;
    const [{ forMs, sign }, { address, pid }] = [this.#state, this.listed];
    const { isEarlier, member, nodeId } = this;
    return { address, pid, name: member?.name, nodeId, isEarlier, sign, forMs: sign ? forMs : 0 };
  }

  /** @param listed undefined if the source no longer shows it */
  handleRead(listed: ListedProcess | undefined): void {
    const [before, seen] = [this.listed, this.#seen];
    this.isListed = listed !== undefined;
    this.listed = listed ?? before;
    this.isEarlier ||= listed?.isEarlier === true;
    if (listed === undefined || seen === undefined) return this.#observe({ accepts: false });
    const isRenewal = listed.version !== before.version;
    this.#observe({
      accepts: listed.accepts === true,
      port: listed.address === before.address ? seen.port : 'unchecked',
      // The first read after its failure can show a renewal from before that.
      hasRenewed: seen.hasRenewed === true || (isRenewal && seen.readsSinceRenewal >= 0),
      readsSinceRenewal: isRenewal ? 0 : seen.readsSinceRenewal + 1,
    });
  }

  handlePort(port: PortResult): void {
    this.#observe({ port });
  }

  /** A process without a free descriptor closes each connection, but still answers a packet. */
  handleAnswer(nodeId: NodeId): void {
    this.#observe({ answeredBy: nodeId, port: this.port === 'refused' ? 'silent' : this.port });
  }

  handleObstacle(obstacle: 'foreign' | 'rejecting'): void {
    if (this.state !== 'foreign') this.#observe({ obstacle });
  }

  /** @param hasCrashed true if its port has refused a connection */
  setMember(member: Member | undefined, hasCrashed = false): void {
    if (member !== undefined && isLive(member.status)) {
      this.isMet = true;
      this.#state = { type: 'member', member };
    } else if (this.state === 'member') {
      this.#state = this.#stateOf({ ...UNCHECKED, member, ...(hasCrashed && { port: 'refused' }) });
    } else this.#observe({ member });
  }

  handleTick(tickMs: number): void {
    const state = this.#state;
    if (state.type === 'missing') this.#state = { ...state, forMs: state.forMs + tickMs };
  }

  get #seen(): Evidence | undefined {
    return this.#state.type === 'member' ? undefined : this.#state.seen;
  }

  /** For a member, only the failure detector counts. */
  #observe(news: Partial<Evidence>): void {
    const seen = this.#seen;
    if (seen !== undefined) this.#state = this.#stateOf({ ...seen, ...news });
  }

  #stateOf(seen: Evidence): State {
    const { accepts, hasRenewed, member, obstacle, port } = seen;
    if (obstacle === 'foreign') return { type: 'foreign', seen };
    if (member && (member.status !== 'dead' || isGuest(member))) return { type: 'departed', seen };
    const reads = this.isListed ? seen.readsSinceRenewal : Infinity;
    const renews = hasRenewed === true && reads < READS_UNTIL_SILENT;
    const sign = accepts === true || port === 'open' ? 'accepts' : renews ? 'renews' : undefined;
    const mayRenew = this.listed.expiryMs !== undefined && reads < READS_UNTIL_RENEWAL;
    if (sign === undefined && port !== 'unchecked' && !mayRenew)
      return { type: port === 'silent' ? 'silent' : 'refusing', seen };
    const forMs = this.#state.type === 'missing' ? this.#state.forMs : 0;
    return { type: 'missing', seen, sign, forMs };
  }
}

const UNCHECKED: Evidence = { port: 'unchecked', readsSinceRenewal: -1 };
/** Reads within which a running process renews its entry, if it does so as often as it is read. */
const READS_UNTIL_RENEWAL = 2;
/** Allows for one renewal that fails. */
const READS_UNTIL_SILENT = 3;
