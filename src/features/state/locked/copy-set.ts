/**
 * Chooses the copies: the leader and up to two *backups*.
 *
 * A member that answers an invitation first *joins*. It gets each write from then on, and pulls the
 * earlier ones, and only then is it recorded. A late backup is dropped, unless it's the last.
 */
import type { NodeId } from '../../../core/index.ts';
import { keepsCopies } from '../../../membership/joining/keeps-copies.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import { COPIES_MAX, routeOf } from '../../kit/copy-record.ts';
import type { Copy, CopyRecord, Route } from '../../kit/copy-record.ts';
import { Keepers } from '../../kit/keepers.ts';
import type { StateEnv } from '../wire/env.ts';
import type { CopyAccept } from '../wire/locked-messages.ts';
import type { Invitations } from './invitations.ts';
import type { LockedParts } from './parts.ts';
import { lateMsOf } from './retries.ts';

interface Joiner {
  copy: Copy;
  /** Of its invitation. */
  readonly id: number;
  readonly sinceMs: number;
  hasPulled: boolean;
}

/** The members that lack an overdue write. */
export interface Lateness {
  readonly late: ReadonlySet<NodeId>;
  /** True if a write lacks only members that the record can't name. */
  readonly isJoinerInTheWay: boolean;
}

export class CopySet {
  readonly #parts: LockedParts;
  readonly #record: CopyRecord;
  readonly #invitations: Invitations;
  readonly #own: Copy;
  readonly #keepers: Keepers;
  readonly #joiners = new Map<NodeId, Joiner>();
  /** Until when a member that was late is only a last resort. */
  readonly #restingUntilMs = new Map<NodeId, number>();
  /** The members that would be recorded now. */
  #backups: readonly Copy[] = [];
  /** A member that runs 0.9 can't be a copy, but a writer can ask it to keep a write. */
  #hasOnlyOld = false;
  #isViable = false;
  #inviteMs = -Infinity;
  #lastId = 0;

  /** @param own this node, with its disk if that has the map */
  constructor(parts: LockedParts, record: CopyRecord, invitations: Invitations, own: Copy) {
    this.#own = own;
    this.#parts = parts;
    this.#record = record;
    this.#invitations = invitations;
    this.#keepers = new Keepers(parts.view);
  }

  /** The other members that must have a write before it's confirmed. May name one twice. */
  get required(): Route[] {
    const { recorded = [], wanted = [] } = this.#record;
    const all = wanted === recorded ? [...recorded] : [...recorded, ...wanted];
    for (const { copy } of this.#joiners.values()) all.push(copy);
    return all.filter(({ nodeId }) => nodeId !== this.#own.nodeId);
  }

  /** True if a backup works, or none is needed. */
  get isViable(): boolean {
    return this.#isViable;
  }

  get isChanging(): boolean {
    return this.#joiners.size > 0 || this.#record.wanted !== this.#record.recorded;
  }

  isJoining(nodeId: NodeId): boolean {
    const isNamed = (copies: readonly Copy[] = []): boolean =>
      copies.some((one) => one.nodeId === nodeId);
    return !isNamed(this.#record.recorded) && !isNamed(this.#record.wanted);
  }

  handleAccept(env: StateEnv, from: Route, { disk, id }: CopyAccept): void {
    const joiner = this.#joiners.get(from.nodeId);
    if (joiner?.id === id) [joiner.copy, joiner.hasPulled] = [{ ...from, disk }, true];
    else if (this.#joiners.size < JOINERS_MAX && this.#improves(env.now, from)) {
      this.#joiners.set(from.nodeId, {
        copy: from,
        id: ++this.#lastId,
        sinceMs: env.now,
        hasPulled: false,
      });
      this.#invitations.send(env, from, this.#lastId);
    }
  }

  /** Drops, invites and records members. */
  advance(env: StateEnv, { isJoinerInTheWay, late }: Lateness): void {
    const record = this.#record;
    for (const [nodeId, untilMs] of this.#restingUntilMs)
      if (env.now >= untilMs) this.#restingUntilMs.delete(nodeId);
    for (const nodeId of late) this.#restingUntilMs.set(nodeId, env.now + REST_MS);
    for (const [nodeId, joiner] of this.#joiners) {
      const isUnneeded = this.#isStalled(env.now, joiner) && this.#backups.length > 0;
      const isInTheWay = isJoinerInTheWay && late.has(nodeId);
      if (isUnneeded || isInTheWay) this.#restingUntilMs.set(nodeId, env.now + REST_MS);
      if (isUnneeded || isInTheWay || !this.#stays(joiner.copy)) this.#joiners.delete(nodeId);
    }
    const pulled = this.#joiners.values().filter(({ hasPulled }) => hasPulled);
    this.#backups = [...(record.wanted ?? []), ...pulled.map(({ copy }) => copy)]
      .filter((copy) => this.#stays(copy) && !late.has(copy.nodeId))
      .sort((a, b) => this.#rankOf(b) - this.#rankOf(a))
      .slice(0, BACKUPS);
    this.#invite(env);
    // A leader that is cut off must not make itself the only copy.
    this.#isViable = this.#backups.length > 0 || this.#hasOnlyOld || this.#keepers.isAlone(env.now);
    if (this.#isViable && record.wanted === record.recorded) this.#recordBackups(env);
  }

  /** The members that a write waits for, or would need, for people. */
  awaitedNames(now: number, late: ReadonlySet<NodeId>): string[] {
    const { book, candidates, roster } = this.#parts.view;
    const nameOf = ({ address, nodeId }: Route): string =>
      roster.info(roster.slotOfPeer(book.peer(address, nodeId)))?.name ?? address;
    const isAwaited = ({ nodeId }: Route): boolean => late.has(nodeId) || this.#joiners.has(nodeId);
    const names = new Set(this.required.filter(isAwaited).map(nameOf));
    const awaited = names.size > 0 ? [...names] : [...(candidates?.unreached(now) ?? [])];
    return awaited.length > 0 ? awaited : ['the members'];
  }

  #recordBackups(env: StateEnv): void {
    const [{ locks }, record, backups] = [this.#parts, this.#record, this.#backups];
    for (const [nodeId, { hasPulled }] of this.#joiners)
      if (hasPulled) this.#joiners.delete(nodeId);
    const copies = [this.#own, ...backups];
    const isSame = copies.length === record.recorded?.length;
    if (isSame && !copies.some(({ nodeId }) => this.isJoining(nodeId))) return;
    record.wanted = copies;
    locks().writeSoon(env);
  }

  #invite(env: StateEnv): void {
    const { view } = this.#parts;
    if (env.now < this.#inviteMs) return;
    for (const { copy, hasPulled, id } of this.#joiners.values())
      if (!hasPulled) this.#invitations.send(env, copy, id);
    const invited = this.#candidates(env);
    for (const route of invited) this.#invitations.send(env, route);
    this.#hasOnlyOld = invited.length > 0 && invited.every((one) => this.#invitations.isOld(one));
    if (invited.length + this.#joiners.size > 0) this.#inviteMs = env.now + lateMsOf(view) / 2;
  }

  /** A few members that would improve the set. The first to answer join. */
  #candidates({ now, random }: StateEnv): Route[] {
    const { book } = this.#parts.view;
    const { callers, voters } = this.#record;
    const worst = this.#worstRank(now);
    if (worst >= (voters.length > 1 ? VOTER : CALLER)) return [];
    const users = worst >= CALLER ? [] : Array.from(callers.values(), ({ route }) => route);
    const best = [...voters, ...users].filter((one) => this.#improves(now, one));
    const first = best.length > INVITED ? random.below(best.length) : 0;
    const some = [...best, ...best].slice(first, first + Math.min(best.length, INVITED));
    if (worst > NOBODY) return some;
    // Members that take no locks may be busy with other things, so they're only a last resort.
    const others = this.#keepers.pick(1, random).map((peer) => routeOf(book, peer));
    const isNew = (one: Route): boolean => !some.some(({ nodeId }) => nodeId === one.nodeId);
    return [...some, ...others.filter((one) => isNew(one) && this.#improves(now, one))];
  }

  #improves(now: number, member: Route): boolean {
    const { nodeId } = member;
    if (this.#joiners.has(nodeId) || !this.isJoining(nodeId) || !this.#stays(member)) return false;
    return this.#rankOf(member) > this.#worstRank(now);
  }

  /** The rank that a further member must beat. */
  #worstRank(now: number): number {
    const hopeful = [...this.#joiners.values()].filter(
      (one) => !one.hasPulled && !this.#isStalled(now, one),
    );
    const ranks = [...this.#backups, ...hopeful.map(({ copy }) => copy)].map((one) =>
      this.#rankOf(one),
    );
    return ranks.sort((a, b) => b - a)[BACKUPS - 1] ?? (ranks.length > 0 ? BYSTANDER : NOBODY);
  }

  /** Voters come first, because a new leader needs most of them anyway. */
  #rankOf({ nodeId }: Route): number {
    const { callers, voters } = this.#record;
    if (this.#restingUntilMs.has(nodeId)) return RESTING;
    if (voters.some((one) => one.nodeId === nodeId)) return VOTER;
    return callers.has(nodeId) ? CALLER : BYSTANDER;
  }

  /** A member that only a relay reaches answers, but can't pull. */
  #isStalled(now: number, { hasPulled, sinceMs }: Joiner): boolean {
    return !hasPulled && now - sinceMs >= PULL_PATIENCE * lateMsOf(this.#parts.view);
  }

  #stays({ address, nodeId }: Route): boolean {
    const { view } = this.#parts;
    const peer = view.book.peer(address, nodeId);
    return view.isOtherMember(peer) && !isGuest(view.infoOf(peer)!) && keepsCopies(view, peer);
  }
}

const BACKUPS = COPIES_MAX - 1;
/** Ranks, by how well a member serves as a backup. */
const [NOBODY, RESTING, BYSTANDER, CALLER, VOTER] = [0, 1, 2, 3, 4];
const INVITED = 2;
/** Leaves room beside two that are stalled. */
const JOINERS_MAX = 4;
/** 2 s by default. */
const PULL_PATIENCE = 8;
/** A member that is often late then delays the writes for less than 1 % of the time. */
const REST_MS = 30_000;
