/**
 * Counts the members of one role as they start and stop.
 *
 * Think of them as a stack of places: a start fills the next place, and any exit empties the top
 * one. A failure leaves a vacancy in that place. The vacancy is covered while the place is filled,
 * and closed once it has been filled for `SETTLED_MS`. So the extra process of a rolling deploy
 * doesn't pass for a repair, and a later scale-down doesn't revive an old failure.
 *
 * A prompt restart of the same release is a repair from the start: as long as it runs, another
 * member that leaves is a scale-down.
 */
import type { KnownMember } from './facts.ts';
import { patternOf } from './generated-names.ts';
import { isSameRelease } from './tag-kinds.ts';

export interface Vacancy {
  readonly member: KnownMember;
  /** True if the role had never been this large for long, as with a canary or a script. */
  readonly isExtra: boolean;
  readonly failedAt: number;
  place: number;
  hasSuccessor: boolean;
  /** The successor, if it looks like a restart of the member. */
  restart?: KnownMember;
}

/** Takes starts and exits in chronological order. */
export class Headcount {
  /** When each place was filled. Its length is the number of running members. */
  readonly #filledAt: number[] = [];
  readonly #running = new Set<KnownMember>();
  readonly #byPlace = new Map<number, Vacancy>();
  readonly #latestByHost = new Map<string, Vacancy>();
  readonly #predecessors: Map<KnownMember, KnownMember>;
  /** The most members that have ever been running for `SETTLED_MS` without a break. */
  #peak = 0;

  /** @param predecessors receives the dead member whose place each start is the first to take */
  constructor(predecessors: Map<KnownMember, KnownMember>) {
    this.#predecessors = predecessors;
  }

  /** The vacancies that nobody covers. */
  get vacancies(): Vacancy[] {
    return [...this.#byPlace.values()].filter(({ place }) => place >= this.#filledAt.length);
  }

  handleStart(member: KnownMember, at: number): void {
    const place = this.#filledAt.push(at) - 1;
    this.#running.add(member);
    this.#preferOwnHost(member, place);
    const vacancy = this.#byPlace.get(place);
    if (vacancy === undefined || vacancy.hasSuccessor) return;
    vacancy.hasSuccessor = true;
    this.#predecessors.set(member, vacancy.member);
    if (at - vacancy.failedAt <= RESTART_MS && isSameRelease(vacancy.member.tags, member.tags))
      vacancy.restart = member;
  }

  handleExit(member: KnownMember, at: number): void {
    while (this.#isSettled(this.#peak, at)) this.#peak++;
    const place = this.#filledAt.length - 1;
    this.#running.delete(member);
    const { restart } = this.#byPlace.get(place) ?? {};
    const isRestarted = restart !== undefined && this.#running.has(restart);
    if (isRestarted || this.#isSettled(place, at)) this.#byPlace.delete(place);
    this.#filledAt.pop();
    if (member.status !== 'dead') return;
    const isExtra = place >= this.#peak;
    const vacancy = { member, isExtra, failedAt: at, place, hasSuccessor: false };
    this.#byPlace.set(place, vacancy);
    this.#latestByHost.set(patternOf(member.name), vacancy);
  }

  #isSettled(place: number, now: number): boolean {
    return now - (this.#filledAt[place] ?? now) >= SETTLED_MS;
  }

  /** Swapping two vacancies changes no count, but keeps a crash loop on its host. */
  #preferOwnHost({ name }: KnownMember, place: number): void {
    const [next, own] = [this.#byPlace.get(place), this.#latestByHost.get(patternOf(name))];
    if (!next || !own || own.place <= place || this.#byPlace.get(own.place) !== own) return;
    [next.place, own.place] = [own.place, place];
    this.#byPlace.set(next.place, next).set(own.place, own);
  }
}

/** Enough for a supervisor or a person to restart a process. Few deploys begin that soon. */
const RESTART_MS = 2 * 60_000;
/** Longer than most scripts run, and than a rolling deploy keeps an extra process. */
export const SETTLED_MS = 10 * 60_000;
