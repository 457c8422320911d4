/**
 * Saves the addresses of other members, and joins through them after a restart (Serf's snapshot).
 *
 * The addresses are tried whatever their age. A node that cannot join repeats that for as long as
 * the other members keep its tombstone.
 */
import { coverageMark, type Address } from '../../core/index.ts';
import type { SeedAddresses } from '../discovery/seed-addresses.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { encodeTime, SAVED_ADDRESSES_MAX, encodeSaved, sample } from '../contract/saved-records.ts';
import type { SavedMembership } from '../contract/saved-records.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { Timer } from '../contract/timers.ts';

export class PeerSnapshot {
  readonly #view: MembershipView;
  readonly #seeds: SeedAddresses;
  #saved: SavedMembership;
  /** Start of the wait before the time is saved. */
  #waitSinceMs: number | undefined;

  constructor(view: MembershipView, seeds: SeedAddresses, saved: SavedMembership) {
    this.#view = view;
    this.#seeds = seeds;
    this.#saved = saved;
  }

  start(env: MembershipEnv): void {
    const { addresses, wallMs } = this.#saved;
    const { knownAddresses, tombstoneMs } = this.#view.config;
    const ageMs = wallMs === undefined ? 0 : Math.max(0, env.wallMs - wallMs);
    if (ageMs > tombstoneMs) coverageMark('long-absent');
    const all = [...addresses, ...knownAddresses];
    this.#seeds.addPrevious(env, all, env.now + tombstoneMs - ageMs);
  }

  /**
   * Saves the time now and then, so that a restarted node knows the age of its records. It waits
   * first, because after a restart or a pause they lack the latest deletions until the next sync.
   */
  saveTime(env: MembershipEnv): void {
    const { wallMs } = this.#saved;
    const intervalMs = this.#view.config.tombstoneMs / SAVES_PER_TOMBSTONE;
    if (wallMs === undefined) return this.#save(env);
    const isDue = Math.abs(env.wallMs - wallMs) >= intervalMs;
    if (isDue && this.#waitSinceMs === undefined) this.#wait(env);
  }

  /** Waits again if the timer is late, because this node was paused. */
  handleTimer(env: MembershipEnv): void {
    if (env.now - this.#waitSinceMs! > 2 * WAIT_MS) this.#wait(env);
    else this.#save(env);
  }

  /** Records that can replace the log. */
  records(): Iterable<Uint8Array> {
    const { self, selfSlot } = this.#view;
    const generation = selfSlot < 0 ? this.#saved.generation : self.info.generation;
    return encodeSaved({ generation, addresses: this.#addresses(), wallMs: this.#saved.wallMs });
  }

  #wait(env: MembershipEnv): void {
    this.#waitSinceMs = env.now;
    env.after(WAIT_MS, Timer.SaveTime);
  }

  #save(env: MembershipEnv): void {
    this.#waitSinceMs = undefined;
    env.save(encodeTime(env.wallMs));
    this.#saved = { ...this.#saved, wallMs: Math.max(0, Math.floor(env.wallMs)) };
  }

  /**
   * Lists addresses not reached yet, then dead members, then live ones. If there are too many, the
   * last ones stay.
   */
  #addresses(): Address[] {
    const { book, self } = this.#view;
    const live = [...this.#view.liveMembers()].filter(({ name }) => name !== self.name);
    const known = [...this.#view.deadMembers(), ...sample(live)].map(({ peer }) =>
      book.addressOf(peer),
    );
    const all = new Set(known.reverse());
    for (const address of [...this.#seeds.previous].reverse()) all.add(address);
    return [...all].slice(0, SAVED_ADDRESSES_MAX).reverse();
  }
}

/** Gives the age with an error of about 4 %. */
const SAVES_PER_TOMBSTONE = 24;
/** Long enough for one sync. */
const WAIT_MS = 10_000;
