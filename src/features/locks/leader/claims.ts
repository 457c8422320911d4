/**
 * The claims of a leader: those that it has inherited, and those that cover its own grants.
 *
 * A process claims a few names singly, and then all. So the crash of a leader blocks few names, and
 * a process that takes many locks needs no further writes.
 */
import type { NodeId } from '../../../core/index.ts';
import { ANY_NAME, bounded, claimOnAll, type Claim } from '../contract/ledger.ts';
import {
  claimMsOf,
  CLOCK_MARGIN,
  LEASE_MS,
  LONG_LEASE_MS,
  LONG_LOCKS_MAX,
} from '../contract/limits.ts';

/** A process that has claims. */
export interface Owner {
  readonly nodeId: NodeId;
  readonly heardMs: number;
  readonly isWatched: boolean;
  readonly isLeaving: boolean;
}

export interface OwnClaim {
  /** Number of locks under it. */
  users: number;
  usedMs: number;
  /** Number of the first write that has it. */
  readonly write: number;
}

interface Inherited {
  readonly claim: Claim;
  readonly untilMs: number;
  /** True once a write has left it out. */
  isOver: boolean;
}

export class Claims {
  /** Number of writes that have begun, and of the last one that is confirmed. */
  begun = 0;
  confirmed = 0;
  /** Time at which the last inherited claim on all names ends; -Infinity without one. */
  allBlockedUntilMs = -Infinity;
  /** The longest inherited claim on each single name. */
  reservations: ReadonlyMap<string, Inherited> = new Map();
  #inherited: readonly Inherited[] = [];
  /** By owner, duration and name. */
  readonly #own = new Map<Owner, Map<number, Map<string, OwnClaim>>>();
  #count = 0;
  /** Claims that are too long to be for all names, by whether they are in use. */
  readonly #long = new Set<OwnClaim>();

  readonly #sinceMs: number;
  readonly #isLive: (owner: NodeId) => boolean;

  constructor(inherited: readonly Claim[], now: number, isLive: (owner: NodeId) => boolean) {
    this.#sinceMs = now;
    this.#isLive = isLive;
    this.#inherit(inherited.map((claim) => ({ claim, untilMs: now + claim.ms, isOver: false })));
  }

  get isEmpty(): boolean {
    return this.#inherited.length + this.#count === 0;
  }

  /** Owners of inherited claims whose end the kernel would show. */
  get watchedOwners(): NodeId[] {
    return this.#inherited.flatMap(({ claim }) => (claim.isWatched ? claim.owner : []));
  }

  /** True if a process has an inherited claim, and has not reported. */
  awaits(owner: NodeId): boolean {
    return this.#inherited.some(({ claim }) => claim.owner === owner);
  }

  blocks(name: string): boolean {
    return this.allBlockedUntilMs > -Infinity || this.reservations.has(name);
  }

  /** Adds a claim on all names, which then counts as inherited. */
  blockAll(ms: number, now: number): void {
    this.#inherit([
      ...this.#inherited,
      { claim: claimOnAll(ms), untilMs: now + ms, isOver: false },
    ]);
  }

  /** True if a write would end an inherited claim. */
  hasExpired(now: number): boolean {
    return this.#inherited.some((each) => !each.isOver && this.#isExpired(each, now));
  }

  /** Drops the inherited claims of a process that has reported or ended. True if it had one. */
  resolve(owner: NodeId): boolean {
    return this.#inherit(this.#inherited.filter(({ claim }) => claim.owner !== owner));
  }

  hasRoomFor(names: number, leaseMs: number): boolean {
    if (claimMsOf(leaseMs) <= WIDE_MS_MAX) return true;
    return [...this.#long].filter(({ users }) => users > 0).length + names <= LONG_LOCKS_MAX;
  }

  /** Returns the claim under which the owner can hold a name, and counts one more user. */
  use(owner: Owner, name: string, leaseMs: number, now: number): OwnClaim {
    const claimMs = claimMsOf(leaseMs);
    const byName = entryOf(entryOf(this.#own, owner), claimMs);
    let claim = byName.get(name) ?? byName.get(ANY_NAME);
    if (claim === undefined) {
      const isLong = claimMs > WIDE_MS_MAX;
      const isSingle =
        isLong || (byName.size < SINGLE_NAMES_MAX && this.#count < SINGLE_CLAIMS_MAX);
      claim = { users: 0, usedMs: now, write: this.begun + 1 };
      byName.set(isSingle ? name : ANY_NAME, claim);
      this.#count++;
      if (isLong) this.#long.add(claim);
    }
    claim.users++;
    return claim;
  }

  /** Returns the claims to write. Each is extended to the last request of its owner. */
  beginWrite(now: number): readonly Claim[] {
    const claims: Claim[] = [];
    this.begun++;
    for (const each of this.#inherited) {
      each.isOver ||= this.#isExpired(each, now);
      if (!each.isOver)
        claims.push({ ...each.claim, ms: Math.max(1, Math.ceil(each.untilMs - now)) });
    }
    for (const [owner, byDuration] of this.#own) {
      for (const [claimMs, byName] of byDuration) {
        const ms = Math.ceil(owner.heardMs + claimMs * CLOCK_MARGIN - now);
        // An unused long claim would block its name for long after a crash.
        const keptMs = owner.isLeaving || claimMs > WIDE_MS_MAX ? 0 : LEASE_MS;
        for (const [name, claim] of byName) {
          const isUsed = claim.users > 0 || now - claim.usedMs < keptMs;
          if (isUsed && ms > 0) {
            claims.push({ owner: owner.nodeId, name, ms, isWatched: owner.isWatched });
          } else {
            byName.delete(name);
            this.#long.delete(claim);
            this.#count--;
          }
        }
        if (byName.size === 0) byDuration.delete(claimMs);
      }
      if (byDuration.size === 0) this.#own.delete(owner);
    }
    return bounded(claims);
  }

  /**
   * Only now do expired claims end: until this write, a newer leader may have renewed their locks.
   * Returns true if one has ended.
   */
  confirmWrite(): boolean {
    this.confirmed = this.begun;
    return this.#inherit(this.#inherited.filter(({ isOver }) => !isOver));
  }

  /** A live member gets one lease to report, because its functions can outlast an outage. */
  #isExpired({ claim, untilMs }: Inherited, now: number): boolean {
    return untilMs <= now && (now >= this.#sinceMs + LEASE_MS || !this.#isLive(claim.owner));
  }

  #inherit(claims: readonly Inherited[]): boolean {
    if (claims.length === this.#inherited.length) return false;
    const onAll = claims.filter(({ claim }) => claim.name === ANY_NAME);
    this.#inherited = claims;
    const single = claims.filter(({ claim }) => claim.name !== ANY_NAME);
    single.sort((a, b) => a.untilMs - b.untilMs);
    this.reservations = new Map(single.map((each) => [each.claim.name, each]));
    this.allBlockedUntilMs = Math.max(...onAll.map(({ untilMs }) => untilMs));
    return true;
  }
}

function entryOf<K, V extends Map<unknown, unknown>>(map: Map<K, V>, key: K): V {
  let entry = map.get(key);
  if (entry === undefined) map.set(key, (entry = new Map() as V));
  return entry;
}

/** Enough for the singletons and migrations of a process. */
const SINGLE_NAMES_MAX = 8;
/** Leaves room in the ledger for long claims, and for those on all names. */
const SINGLE_CLAIMS_MAX = 64;
/** A claim on all names blocks all locks for this long, if its owner crashes with the leader. */
const WIDE_MS_MAX = claimMsOf(LONG_LEASE_MS);
