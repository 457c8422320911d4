/** The instances of one service that match one `where`, and the reason if there is none. */
import { hasTags, type Tags } from '../../../membership/members/member-info.ts';
import { Rendezvous } from '../../../membership/members/rendezvous.ts';
import { takesCalls, UNCHECKED, type ServiceInstance } from '../instance.ts';
import type { CallerHost } from './hosts.ts';

export type Usable = Pick<ServiceInstance, 'member' | 'weight'>;

export class Supply {
  readonly service: string;
  readonly where: Tags;
  /** Last time at which there was an instance, or a sign that one is being replaced. */
  expectedMs = -Infinity;
  readonly #host: CallerHost;
  #all: readonly ServiceInstance[] = [];
  #usable: readonly Usable[] = [];
  #members = new Set<string>();
  #owners: Rendezvous<{ readonly name: string; readonly weight: number }> | undefined;
  /** A member that had one of the last instances. */
  #lastMember: string | undefined;

  constructor(host: CallerHost, service: string, where: Tags) {
    this.#host = host;
    this.service = service;
    this.where = { ...where };
  }

  /** Returns the instances that take calls. It's the same list until one of them changes. */
  usable(): readonly Usable[] {
    const all = this.#host.instancesOf(this.service);
    if (all !== this.#all) this.#update(all);
    if (this.#usable.length > 0) this.expectedMs = this.#host.now();
    return this.#usable;
  }

  /** As of the last call of `usable`. */
  lists(member: string): boolean {
    return this.#members.has(member);
  }

  /** All callers that see the same instances agree. Returns '' if there is none. */
  ownerOf(key: string): string {
    const usable = this.usable();
    this.#owners ??= new Rendezvous(
      this.service,
      usable.map(({ member, weight }) => ({ name: member, weight })),
      ({ weight }) => weight,
    );
    return this.#owners.first(key)?.name ?? '';
  }

  /**
   * Call it while nothing is usable. Returns the members that have withdrawn an instance. They may
   * have begun to leave, and then still serve callers that are leaving too.
   */
  withdrawn(): Usable[] {
    const offers = this.#host.formerOffers(this.service, this.where);
    this.#lastMember ??= (offers.findLast(({ isGone }) => isGone) ?? offers.at(-1))?.member;
    const isStarting = this.#tagged.some(({ why }) => why === UNCHECKED);
    if (isStarting || offers.some(({ isGone }) => isGone)) this.expectedMs = this.#host.now();
    return offers.flatMap(({ isLive, member }) => (isLive ? { member, weight: 1 } : []));
  }

  /** A former instance is only asked again while its member says that it's leaving. */
  handleRefusal(member: string, isLeaving: boolean): void {
    if (isLeaving) this.expectedMs = this.#host.now();
    else if (this.#usable.length === 0) this.#host.forgetOffer(this.service, member);
  }

  get whyEmpty(): string {
    const tagged = this.#tagged;
    const { member, why } = tagged.find(({ isHealthy }) => !isHealthy) ?? {};
    if (why !== undefined) return `no instance is healthy; on ${member}, ${why}`;
    if (tagged.length > 0) return 'all of its instances have weight 0: raise one';
    if (this.#lastMember !== undefined)
      return `its last instance, on ${this.#lastMember}, is gone: start another`;
    if (this.#all.length > 0) return NO_MATCH;
    return 'no member offers it: call `services.serve` on one, or check the name';
  }

  get #tagged(): ServiceInstance[] {
    return this.#all.filter(({ tags }) => hasTags(tags, this.where));
  }

  #update(all: readonly ServiceInstance[]): void {
    this.#all = all;
    const [before, usable] = [this.#usable, all.filter((each) => takesCalls(each, this.where))];
    const isSame = ({ member, weight }: Usable, i: number): boolean =>
      member === before[i]!.member && weight === before[i]!.weight;
    if (usable.length === before.length && usable.every(isSame)) return;
    this.#usable = usable;
    this.#members = new Set(usable.map(({ member }) => member));
    this.#owners = this.#lastMember = undefined;
  }
}

const NO_MATCH =
  'no instance matches `where`: pass these `tags` to `serve` or `offer`, not to the member';
