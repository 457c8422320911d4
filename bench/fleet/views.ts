import { createHash } from 'node:crypto';

/** About what a service puts in its tags: role, version, zone and a few addresses. */
export const TAG_BYTES = 200;
const UNLISTED = -1;

/** What each member of a fleet knows: whom it lists as live, and which events it has received. */
export class Views {
  /** How often a member has removed a running member on its own side. */
  falseFailures = 0;
  readonly #size: number;
  /** For each viewer and member, the version of its tag if it is listed as alive or suspect. */
  readonly #listed: Int8Array[];
  #expectedVersion = 0;
  /** The side that each running member is on. */
  #sides = new Map<number, number>();
  /** For each viewer, the number of wrong entries in its list. */
  readonly #errors: Int32Array;
  readonly #receivers = new Map<string, Set<number>>();

  constructor(size: number) {
    this.#size = size;
    this.#listed = Array.from({ length: size }, () => new Int8Array(size).fill(UNLISTED));
    this.#errors = new Int32Array(size);
  }

  /** Sets the goal: each member lists exactly those on its own side, with this tag version. */
  expect(sides: readonly (readonly number[])[], version: number): void {
    this.#expectedVersion = version;
    this.#sides = new Map(sides.flatMap((side, i) => side.map((member) => [member, i] as const)));
    for (const viewer of this.#sides.keys()) {
      this.#errors[viewer] = 0;
      for (let member = 0; member < this.#size; member++)
        this.#errors[viewer] += this.#errorOf(viewer, member);
    }
  }

  setListed(viewer: number, member: number, isListed: boolean, version = 0): void {
    const isRemoved = !isListed && this.#listed[viewer]![member] !== UNLISTED;
    if (isRemoved && this.#reaches(viewer, member)) this.falseFailures++;
    const before = this.#errorOf(viewer, member);
    this.#listed[viewer]![member] = isListed ? version : UNLISTED;
    this.#errors[viewer]! += this.#errorOf(viewer, member) - before;
  }

  addReceipt(viewer: number, event: string): void {
    this.#receivers.set(event, (this.#receivers.get(event) ?? new Set<number>()).add(viewer));
  }

  /** Number of running members whose list doesn't match the goal yet. */
  get wrongLists(): number {
    let count = 0;
    for (const viewer of this.#sides.keys()) if (this.#errors[viewer] !== 0) count++;
    return count;
  }

  /** Total over the lists of all running members. */
  get wrongEntries(): number {
    return [...this.#sides.keys()].reduce((sum, viewer) => sum + this.#errors[viewer]!, 0);
  }

  /** Number of running members that haven't received an event yet. */
  missing(event: string): number {
    return this.#sides.size - (this.#receivers.get(event)?.size ?? 0);
  }

  #errorOf(viewer: number, member: number): number {
    const expected = this.#reaches(viewer, member) ? this.#expectedVersion : UNLISTED;
    return Number(viewer !== member && this.#listed[viewer]![member] !== expected);
  }

  #reaches(viewer: number, member: number): boolean {
    return this.#sides.has(viewer) && this.#sides.get(viewer) === this.#sides.get(member);
  }
}

/** Has 16 characters, like the names in the model of Serf. */
export function nameOf(member: number): string {
  return `fleet-node-${String(member).padStart(5, '0')}`;
}

export function memberOf(name: string): number {
  return Number(name.slice(-5));
}

/**
 * The version, then hex digits that compress only moderately. Lengths vary by 10% around the mean,
 * because memberlist's broadcast queue can lose one of two equally long messages.
 */
export function tagOf(member: number, version: 0 | 1): string {
  const length = TAG_BYTES - 20 + ((17 * member) % 41);
  const hash = createHash('shake128', { outputLength: length }).update(nameOf(member));
  return `${version}${hash.digest('hex').slice(1, length)}`;
}

export function versionOf({ text = '0' }: { readonly text?: string | undefined }): number {
  return Number(text[0]);
}

/** The half of the network that a member runs in: 0 or 1. */
export function sideOf(member: number): number {
  return member % 2;
}

/** The agent that has a machine to itself, so that it can lose it. */
export const LONE_MEMBER = 1;

/** The events that change a member list, and whether their member is listed afterwards. */
export const IS_LISTED_AFTER: Readonly<Record<string, boolean | undefined>> = {
  'member-joined': true,
  'member-rejoined': true,
  'member-failed': false,
  'member-left': false,
};
