/**
 * The instances that a queue may call. If there is none, it decides which calls wait for one: those
 * that were already waiting, and new ones while an instance is being replaced. A misspelled name or
 * tag never had an instance, so it fails immediately.
 */
import { UsageError, type HearsayError } from '../../../../core/index.ts';
import { isLive } from '../../../../membership/api/member.ts';
import type { NodeHandle } from '../../../../membership/api/node-handle.ts';
import { hasTags, type Tags } from '../../../../membership/members/member-info.ts';
import { takesCalls, type ServiceInstance } from '../../instance.ts';
import type { Catalog } from '../catalog.ts';
import type { FormerOffers } from './former-offers.ts';
import type { InstanceOrder } from './instance-order.ts';

export interface SupplyParts {
  readonly node: NodeHandle;
  readonly catalog: Catalog;
  readonly former: FormerOffers;
}

export class Supply {
  readonly service: string;
  readonly where: Tags;
  readonly #parts: SupplyParts;
  #all: readonly ServiceInstance[] | undefined;
  #members = new Set<string>();
  /** Last time at which there was an instance, or a sign that one is being replaced. */
  #expectedMs = -Infinity;
  /** A member that had one of the last instances. */
  #lastMember: string | undefined;

  constructor(parts: SupplyParts, service: string, where: Tags) {
    this.#parts = parts;
    this.service = service;
    this.where = { ...where };
  }

  /** Number of members with a usable instance. */
  get size(): number {
    return this.#members.size;
  }

  lists(member: string): boolean {
    return this.#members.has(member);
  }

  /** Brings the order up to date. Calls that began after the returned time should fail. */
  update(order: InstanceOrder, now: number): number {
    const { catalog, former, node } = this.#parts;
    const all = catalog.instancesOf(this.service);
    if (all !== this.#all) {
      this.#all = all;
      const usable = all.filter((each) => takesCalls(each, this.where));
      this.#members = new Set(usable.map(({ member }) => member));
      if (usable.length > 0) order.update(usable);
    }
    if (this.size > 0) return (this.#expectedMs = now);
    const offers = former.of(this.service, (entry) => takesCalls(entry, this.where), now);
    this.#lastMember = offers.at(-1)?.member ?? this.#lastMember;
    if (offers.some(({ isGone }) => isGone)) this.#expectedMs = now;
    // A member withdraws its offers when it begins to leave, so ask whether that is the reason.
    const unsure = offers.filter(({ isGone, member }) => {
      const listed = node.last!.member(member);
      return !isGone && listed !== undefined && isLive(listed);
    });
    order.update(unsure.map(({ member }) => ({ member, weight: 1 })));
    return unsure.length > 0 ? now : this.#expectedMs;
  }

  /** A former instance is only asked again while its member says that it's leaving. */
  handleRefusal(member: string, isLeaving: boolean, now: number): void {
    if (isLeaving) this.#expectedMs = now;
    else if (this.size === 0) this.#parts.former.forget(this.service, member);
  }

  emptyError(): HearsayError {
    const all = this.#all ?? [];
    const tagged = all.filter(({ tags }) => hasTags(tags, this.where));
    const { member, why } = tagged.find(({ isHealthy }) => !isHealthy) ?? {};
    let cause = 'no member offers it: call `services.serve` on one, or check the name';
    if (why !== undefined) cause = `no instance is healthy; on ${member}, ${why}`;
    else if (tagged.length > 0) cause = 'all of its instances have weight 0: raise one';
    else if (this.#lastMember !== undefined)
      cause = `its last instance, on ${this.#lastMember}, is gone: start another`;
    else if (all.length > 0) cause = NO_MATCH;
    return new UsageError('NO_SUCH_MEMBER', `services.send "${this.service}": ${cause}`);
  }
}

const NO_MATCH =
  'no instance matches `where`: pass these `tags` to `serve` or `offer`, not to the member';
