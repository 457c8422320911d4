/** A random fleet. A supervisor keeps one process in each slot, so the slots are the truth. */
import { Xoshiro128 } from '../../src/core/index.ts';
import type { Member } from '../../src/membership/api/member.ts';
import { RecordedFleet } from './recorded-fleet.ts';
import { MINUTE } from './status-facts.ts';

export interface Slot {
  readonly role: string;
  readonly index: number;
  host: number;
  zone: string;
  process?: Member | undefined;
  /** The process, if it's still running on the other side of a partition. */
  cutOff?: Member | undefined;
  downAt?: number;
}

export class SupervisedFleet extends RecordedFleet {
  readonly random: Xoshiro128;
  readonly tagStyle: 'none' | 'simple' | 'k8s' | 'own';
  readonly names: 'generated' | 'stable' | 'pod';
  readonly zones: readonly string[];
  readonly roles: Readonly<Record<string, number>>;
  readonly slots: Slot[] = [];
  release = 1;
  #serial = 0;

  /** The members have been running for two hours. */
  constructor(seed: number) {
    super();
    this.random = new Xoshiro128(seed, 'fleet');
    this.tagStyle = this.pick(['none', 'none', 'simple', 'simple', 'k8s', 'k8s', 'k8s', 'own']);
    this.names = this.pick(['generated', 'generated', 'stable', 'pod']);
    this.zones = this.pick(['a', 'abc', 'abc', 'abcd']).split('');
    const web = this.pick([3, 3, 4, 6, 10, 20, 40]);
    this.roles = this.pick<Record<string, number>>([
      { web },
      { web },
      { web, db: 1 },
      { web, worker: Math.ceil(web / 2), db: 3 },
    ]);
    for (const [role, count] of Object.entries(this.roles))
      for (let i = 0; i < count; i++) this.start(this.add(role));
    this.wait(120);
  }

  chance(probability: number): boolean {
    return this.random.float() < probability;
  }

  pick<const T>(all: readonly T[]): T {
    return all[this.random.below(all.length)]!;
  }

  sample<T>(all: readonly T[], count: number): T[] {
    const rest = [...all];
    const length = Math.min(count, rest.length);
    return Array.from({ length }, () => rest.splice(this.random.below(rest.length), 1)[0]!);
  }

  /** Leaves out the first slot, which never fails because it's the one that is asked. */
  up(role?: string): Slot[] {
    return this.slots.slice(1).filter((slot) => slot.process && slot.role === (role ?? slot.role));
  }

  down(): Slot[] {
    return this.slots.filter((slot) => !slot.process);
  }

  add(role: string): Slot {
    let index = 0;
    while (this.slots.some((slot) => slot.role === role && slot.index === index)) index++;
    const zone = this.zones[this.slots.length % this.zones.length]!;
    this.slots.push({ role, index, host: ++this.#serial, zone });
    return this.slots.at(-1)!;
  }

  drop(slot: Slot): void {
    this.slots.splice(this.slots.indexOf(slot), 1);
  }

  move(slot: Slot, zones = this.zones): void {
    slot.host = ++this.#serial;
    if (this.names !== 'stable') slot.zone = this.pick(zones);
  }

  start(slot: Slot): void {
    slot.process = this.spawn(slot);
  }

  crash(slot: Slot, met?: string): void {
    this.fail([slot.process!], met);
    slot.process = undefined;
    slot.downAt = this.now;
  }

  /** Starts a process that the supervisor doesn't know. */
  spawnScript(role: string): Member {
    return this.spawn({ role, index: 1000 + this.#serial, host: ++this.#serial, zone: 'a' });
  }

  /** Starts a process with the slot's tags, without putting it in the slot. */
  spawn({ host, index, role, zone }: Slot, release = this.release): Member {
    const id = ++this.#serial;
    const pod = this.names === 'stable' ? `${role}-${index}` : `${role}-${release}f7c-x${id}`;
    const tags = {
      none: {},
      simple: { role, zone, version: `${release}` },
      own: { kind: role, site: zone, image_tag: `v${release}` },
      k8s: {
        'app.kubernetes.io/name': 'shop',
        'app.kubernetes.io/component': role,
        'app.kubernetes.io/version': `${release}`,
        'pod-template-hash': `${role}${release}f7c`,
        'topology.kubernetes.io/zone': zone,
        pod,
        node: `n${host}`,
      },
    }[this.tagStyle];
    this.now += START_MS;
    return this.join(this.names === 'generated' ? `h${host}-${id}-ab12` : pod, host, tags);
  }

  /** `serious` means a failure in the last 15 minutes, a third of the fleet, or a whole role. */
  truth(): 'whole' | 'minor' | 'serious' {
    const down = this.down();
    if (down.length === 0) return 'whole';
    const isSerious = ({ downAt, role }: Slot): boolean =>
      this.now - downAt! < 14 * MINUTE ||
      !this.slots.some((other) => other.role === role && other.process);
    return 3 * down.length >= this.slots.length || down.some(isSerious) ? 'serious' : 'minor';
  }

  /** The right values for `--expect`: the total, and each role if a tag names it. */
  expectations(): string[] {
    const key = { none: '', simple: 'role', own: 'kind', k8s: 'app.kubernetes.io/component' }[
      this.tagStyle
    ];
    const ofRoles = Object.keys(this.roles).map(
      (role) => `${key}=${role}:${this.slots.filter((slot) => slot.role === role).length}`,
    );
    return [`${this.slots.length}`, ...(key === '' ? [] : ofRoles)];
  }
}

/** Keeps starts in order. */
const START_MS = 20;
