/**
 * Hierarchical gossip, with the option `zones`: chooses the members that this node contacts.
 *
 * Every node knows all members, but probes and gossips within its zone. A few relays of each zone
 * also gossip with other relays, and probe other zones. Only the choice of peers differs from flat
 * gossip, so nodes with and without the option work together.
 */
import { BoundedMap, coverageMark, type Random } from '../../core/index.ts';
import { isGuest } from '../members/guest.ts';
import { zoneOf, type MemberInfo } from '../members/member-info.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Zone } from './zone.ts';

/** A zone with live members. Members without a `zone` tag share a zone with an empty name. */
export interface ZoneSummary {
  /** Value of the `zone` tag. */
  readonly name: string;
  /** Number of live members. */
  readonly members: number;
  /** Names of the members that gossip with other zones. */
  readonly relays: readonly string[];
}

export class Zones {
  readonly #roster: MemberTable;
  readonly #self: { readonly info: MemberInfo };
  readonly #relayCount: number;
  /** Zones with live members. */
  readonly #byName = new Map<string, Zone>();
  readonly #bySlot: (Zone | undefined)[] = [];
  readonly #lost = new BoundedMap<string, true>(LOST_ZONES_MAX);
  #isRemoteTurn = false;

  constructor(roster: MemberTable, self: { readonly info: MemberInfo }, relayCount: number) {
    this.#roster = roster;
    this.#self = self;
    this.#relayCount = relayCount;
  }

  /** Call it after each change of a member. */
  handleChange(env: MembershipEnv, slot: number): void {
    const before = this.#bySlot[slot];
    before?.delete(slot);
    const after = this.#roster.isLive(slot) ? this.#ensureZone(env, slot) : undefined;
    after?.add(slot);
    this.#bySlot[slot] = after;
    if (before === undefined) return;
    if (before.slots.length === 0) this.#byName.delete(before.name);
    if (this.#roster.status(slot) !== 'dead' || before.name === '') return;
    if (!this.#counts(slot) || before.slots.some((other) => this.#counts(other))) return;
    coverageMark('zone-lost');
    this.#lost.set(before.name, true);
    env.emit({ type: 'zone-lost', zone: before.name });
  }

  clear(): void {
    this.#byName.clear();
    this.#bySlot.length = 0;
  }

  isLocal(slot: number): boolean {
    return this.#bySlot[slot] === this.#own;
  }

  /** True for a member of another zone that only relays probe from outside. */
  isWatchedByRelay(slot: number): boolean {
    return !this.isLocal(slot) && this.#bySlot[slot]?.isFailing === false;
  }

  /** Picks other members of the own zone. Undefined if it has too few, or is failing. */
  pickLocal(count: number, random: Random, excluded = -1): number[] | undefined {
    const own = this.#own;
    if (own === undefined || own.isFailing) return undefined;
    const picked = sample(own.slots, count + 2, random).filter(
      (slot) => slot !== this.#selfSlot && slot !== excluded,
    );
    return picked.length < count ? undefined : picked.slice(0, count);
  }

  /** Picks relays of other zones, each from another zone. None if this node is no relay. */
  pickRelays(count: number, random: Random): number[] {
    if (this.#relayRank < 0) return [];
    return sample(this.#others, count, random).flatMap(({ relays }) => sample(relays, 1, random));
  }

  /** Draws if a comparison may leave the zone. All nodes do that at times, in case relays fail. */
  drawRemoteSync(random: Random): boolean {
    return random.float() < (this.#relayRank < 0 ? REMOTE_SYNC_SHARE : RELAY_REMOTE_SYNC_SHARE);
  }

  /** A member of another zone for every second probe of a relay; otherwise −1. */
  nextRemoteTarget(random: Random): number {
    if (this.#relayRank < 0) return -1;
    this.#isRemoteTurn = !this.#isRemoteTurn || this.#own?.slots.length === 1;
    const [zone] = this.#isRemoteTurn ? sample(this.#others, 1, random) : [];
    return zone?.slots[random.below(zone.slots.length)] ?? -1;
  }

  /** Selects the own zone and failing ones; after a failed probe, the zone of that member. */
  probeScope(failed?: MemberInfo): (slot: number) => boolean {
    const home = failed === undefined ? this.#own : this.#byName.get(zoneOf(failed));
    // A node in a failing zone must find live members elsewhere.
    if (this.#own?.isFailing !== false) return () => true;
    return (slot) => this.#bySlot[slot] === home || this.#bySlot[slot]!.isFailing;
  }

  /**
   * The relay of another zone to which this relay keeps a link for events; otherwise −1. The first
   * relays of all zones form a ring, and the others are its shortcuts.
   */
  get bridge(): number {
    const rank = this.#relayRank;
    if (rank < 0 || this.#byName.size < 2) return -1;
    const names = [...this.#byName.keys()].sort();
    const distance = 1 + (((1 << rank) - 1) % (names.length - 1));
    const name = names[(names.indexOf(this.#own!.name) + distance) % names.length]!;
    return this.#byName.get(name)!.relayAt(rank);
  }

  /** Returns a new relay of another zone, once; otherwise −1. Gossip to the old one may be lost. */
  takeNewRelay(): number {
    const rank = this.#relayRank;
    if (rank < 0) return -1;
    const zone = this.#others.find((each) => each.relayAt(rank) !== each.comparedRelay);
    return zone === undefined ? -1 : (zone.comparedRelay = zone.relayAt(rank));
  }

  summaries(): ZoneSummary[] {
    return [...this.#byName.keys()].sort().flatMap((name) => {
      const { relays, slots } = this.#byName.get(name)!;
      const members = slots.filter((slot) => this.#counts(slot)).length;
      const names = relays
        .filter((slot) => this.#counts(slot))
        .map((slot) => this.#roster.info(slot)!.name);
      return members === 0 ? [] : [{ name, members, relays: names }];
    });
  }

  /** A guest has a zone for gossip, but is no member of it for programs. */
  #counts(slot: number): boolean {
    return !isGuest(this.#roster.info(slot)!);
  }

  get #selfSlot(): number {
    return this.#self.info.slot;
  }

  /** Undefined before this node has joined, and when it leaves. */
  get #own(): Zone | undefined {
    return this.#bySlot[this.#selfSlot];
  }

  get #others(): Zone[] {
    return [...this.#byName.values()].filter((zone) => zone !== this.#own);
  }

  get #relayRank(): number {
    return this.#own?.relays.indexOf(this.#selfSlot) ?? -1;
  }

  #ensureZone(env: MembershipEnv, slot: number): Zone {
    const name = zoneOf(this.#roster.info(slot)!);
    const zone = this.#byName.get(name) ?? new Zone(name, this.#roster, this.#relayCount);
    this.#byName.set(name, zone);
    if (this.#counts(slot) && this.#lost.delete(name))
      env.emit({ type: 'zone-returned', zone: name });
    return zone;
  }
}

/** Draws a few different items, or all if there are fewer. */
function sample<T>(items: readonly T[], count: number, random: Random): T[] {
  const drawn = new Set<T>();
  while (drawn.size < Math.min(count, items.length)) drawn.add(items[random.below(items.length)]!);
  return [...drawn];
}

const REMOTE_SYNC_SHARE = 1 / 16;
const RELAY_REMOTE_SYNC_SHARE = 3 / 4;
const LOST_ZONES_MAX = 256;
