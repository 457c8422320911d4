/** What each member of a fleet knows: whom it lists as live, and which events it has received. */
export class Views {
  readonly #size: number;
  /** For each viewer and member, 1 if the member is listed as alive or suspect. */
  readonly #listed: Uint8Array[];
  /** The side that each running member is on. */
  #sides = new Map<number, number>();
  /** For each viewer, the number of wrong entries in its list. */
  readonly #errors: Int32Array;
  readonly #receivers = new Map<string, Set<number>>();

  constructor(size: number) {
    this.#size = size;
    this.#listed = Array.from({ length: size }, () => new Uint8Array(size));
    this.#errors = new Int32Array(size);
  }

  /** Sets the goal: each of these members lists exactly the members on its own side. */
  expect(...sides: readonly (readonly number[])[]): void {
    this.#sides = new Map(sides.flatMap((side, i) => side.map((member) => [member, i] as const)));
    for (const viewer of this.#sides.keys()) {
      this.#errors[viewer] = 0;
      for (let member = 0; member < this.#size; member++)
        this.#errors[viewer] += this.#errorOf(viewer, member);
    }
  }

  setListed(viewer: number, member: number, isListed: boolean): void {
    const before = this.#errorOf(viewer, member);
    this.#listed[viewer]![member] = Number(isListed);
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

  /** Number of running members that haven't received an event yet. */
  missing(event: string): number {
    return this.#sides.size - (this.#receivers.get(event)?.size ?? 0);
  }

  #errorOf(viewer: number, member: number): number {
    const isExpected = this.#sides.get(viewer) === this.#sides.get(member);
    return Number(viewer !== member && isExpected !== (this.#listed[viewer]![member] === 1));
  }
}

/** Has 16 characters, like the names in the model of Serf. */
export function nameOf(member: number): string {
  return `fleet-node-${String(member).padStart(5, '0')}`;
}

export function memberOf(name: string): number {
  return Number(name.slice(-5));
}

/** The half of the network that a member runs in: 0 or 1. */
export function sideOf(member: number): number {
  return member % 2;
}

/** The events that change a member list, and whether their member is listed afterwards. */
export const IS_LISTED_AFTER: Readonly<Record<string, boolean | undefined>> = {
  'member-joined': true,
  'member-rejoined': true,
  'member-failed': false,
  'member-left': false,
};
