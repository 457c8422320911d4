/** One row of the address table: what this node knows of a process that a source has listed. */
import { isLive, withoutStream, type Address, type NodeId } from '../../core/index.ts';
import type { Member } from '../contract/events.ts';
import { isGuest } from '../members/guest.ts';
import type { MissingProcess } from '../list/missing-process.ts';
import type { ListedProcess, PortResult } from './report.ts';

export class Candidate {
  listed: ListedProcess;
  /** False if the source has dropped it. That proves no end: a blocked process renews nothing. */
  isListed = true;
  isEarlier = false;
  /** The live member at its address, or else the last state of its own member. */
  member: Member | undefined;
  /** The instance that has last answered at its address. It may advertise another one. */
  answeredBy: NodeId | undefined;
  /** True if a node with another secret or cluster name has its address. */
  isForeign = false;
  /** True if it runs, but won't accept this node, for example because TCP to it is blocked. */
  isRejecting = false;
  /** True if it has ever been a live member here. */
  isMet = false;
  // The other fields count from the time at which it was listed, or was last a live member.
  port: PortResult | 'unchecked' = 'unchecked';
  #accepts = false;
  #hasRenewed = false;
  /** -1 before a read. Reads count instead of time, so that a slow source gives more time. */
  #readsSinceRenewal = -1;
  #missingMs = 0;

  constructor(listed: ListedProcess) {
    this.listed = listed;
  }

  get place(): Address {
    return withoutStream(this.listed.address);
  }

  get nodeId(): NodeId | undefined {
    return this.listed.nodeId ?? this.answeredBy ?? this.member?.nodeId;
  }

  get isMember(): boolean {
    return this.member !== undefined && isLive(this.member.status);
  }

  get isClosed(): boolean {
    return this.port === 'refused' || this.port === 'silent';
  }

  /** True if it is listed, but has neither answered nor refused. */
  get isSilent(): boolean {
    return this.isListed && this.isAbsent && this.port === 'silent';
  }

  /** True if it is no live member, and would be missing if it runs. */
  get isAbsent(): boolean {
    const { member } = this;
    return !this.isForeign && (!member || (member.status === 'dead' && !isGuest(member)));
  }

  /** True if it has left, but still runs, so that it may be handing over its data. */
  get isLeaving(): boolean {
    return this.#accepts && this.member?.status === 'left' && !isGuest(this.member);
  }

  /** Undefined if it is a member, if it has ended, or if nothing is known. */
  get missing(): MissingProcess | undefined {
    if (!this.isAbsent) return undefined;
    const { isEarlier, listed, member, nodeId, port } = this;
    const reads = this.isListed ? this.#readsSinceRenewal : Infinity;
    const renews = this.#hasRenewed && reads < READS_UNTIL_SILENT;
    const sign = this.#accepts || port === 'open' ? 'accepts' : renews ? 'renews' : undefined;
    const mayRenew = listed.expiryMs !== undefined && reads < READS_UNTIL_RENEWAL;
    if (sign === undefined && this.isClosed && !mayRenew) return undefined;
    const forMs = sign === undefined ? 0 : this.#missingMs;
    const { address, pid } = listed;
    return { address, pid, name: member?.name, nodeId, isEarlier, sign, forMs };
  }

  /** @param listed undefined if the source no longer shows it */
  handleRead(listed: ListedProcess | undefined): void {
    const before = this.listed;
    this.isListed = listed !== undefined;
    this.#accepts = listed?.accepts === true;
    if (listed === undefined) return;
    this.listed = listed;
    this.isEarlier ||= listed.isEarlier;
    if (listed.address !== before.address) this.port = 'unchecked';
    const isRenewal = listed.version !== before.version;
    // The first read after its failure can show a renewal from before that.
    this.#hasRenewed ||= isRenewal && this.#readsSinceRenewal >= 0;
    this.#readsSinceRenewal = isRenewal ? 0 : this.#readsSinceRenewal + 1;
  }

  /** A process without a free descriptor closes each connection, but still answers a packet. */
  handleAnswer(nodeId: NodeId): void {
    this.answeredBy = nodeId;
    if (this.port === 'refused') this.port = 'silent';
  }

  /** @param hasCrashed true if its port has refused a connection */
  setMember(member: Member | undefined, hasCrashed = false): void {
    const wasMember = this.isMember;
    this.member = member;
    this.isMet ||= this.isMember;
    if (this.isMember) [this.answeredBy, this.isRejecting] = [undefined, false];
    if (!wasMember || this.isMember) return;
    this.isForeign = this.#accepts = this.#hasRenewed = false;
    this.port = hasCrashed ? 'refused' : 'unchecked';
    this.#readsSinceRenewal = -1;
    this.#missingMs = 0;
  }

  handleTick(tickMs: number): void {
    this.#missingMs = this.missing === undefined ? 0 : this.#missingMs + tickMs;
  }
}

/** Reads within which a running process renews its entry, if it does so as often as it is read. */
const READS_UNTIL_RENEWAL = 2;
/** Allows for one renewal that fails. */
const READS_UNTIL_SILENT = 3;
