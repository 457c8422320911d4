/**
 * The instances that a queue may call. If there is none, it decides which calls wait for one: those
 * that were already waiting, and new ones while an instance is being replaced. A misspelled name or
 * tag never had an instance, so it fails immediately.
 */
import { UsageError, type HearsayError } from '../../../../core/index.ts';
import type { NodeHandle } from '../../../../membership/api/node-handle.ts';
import { hasTags, type Tags } from '../../../../membership/members/member-info.ts';
import { START_MS, type OwnerHistory } from '../../../kit/owner-history.ts';
import type { ServiceInstance } from '../../instance.ts';
import type { Catalog } from '../catalog.ts';
import type { Offers } from '../offers.ts';
import type { Candidate, InstanceOrder } from './instance-order.ts';

export interface SupplyParts {
  readonly node: NodeHandle;
  readonly catalog: Catalog;
  readonly offers: Offers;
  readonly history: OwnerHistory;
}

export class Supply {
  readonly service: string;
  readonly #where: Tags;
  readonly #parts: SupplyParts;
  #all: readonly ServiceInstance[] | undefined;
  #members = new Set<string>();
  /** Last time at which there was an instance, or a sign that one is being replaced. */
  #expectedMs = -Infinity;
  /** Members that had the last instances. */
  #former: readonly string[] = [];

  constructor(parts: SupplyParts, service: string, where: Tags) {
    this.#parts = parts;
    this.service = service;
    this.#where = { ...where };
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
    const { catalog, history, node, offers } = this.#parts;
    const all = catalog.instancesOf(this.service);
    if (all !== this.#all) {
      this.#all = all;
      const usable = all.filter((each) => each.isHealthy && this.#matches(each));
      this.#members = new Set(usable.map(({ member }) => member));
      if (usable.length > 0) this.#former = [...this.#members];
      order.update(usable);
    }
    if (this.size > 0) return (this.#expectedMs = now);
    if (this.#former.some((name) => now < (history.gone.get(name)?.atMs ?? -Infinity) + START_MS))
      this.#expectedMs = now;
    // A leave withdraws the offers, but its handlers may need one of them.
    if (offers.withdrawnByLeave(this.service).some((entry) => this.#matches(entry)))
      order.add(node.name);
    return order.candidates.length > 0 ? now : this.#expectedMs;
  }

  /** A former instance is only asked again while its member says that it's leaving. */
  handleRefusal(order: InstanceOrder, candidate: Candidate, isLeaving: boolean, now: number): void {
    if (isLeaving) this.#expectedMs = now;
    else if (this.size === 0)
      order.candidates = order.candidates.filter((one) => one !== candidate);
  }

  emptyError(): HearsayError {
    const all = this.#all ?? [];
    const tagged = all.filter(({ tags }) => hasTags(tags, this.#where));
    const { member, why } = tagged.find(({ isHealthy }) => !isHealthy) ?? {};
    let cause = 'no member offers it: call `services.serve` on one, or check the name';
    if (why !== undefined) cause = `no instance is healthy; on ${member}, ${why}`;
    else if (tagged.length > 0) cause = 'all of its instances have weight 0: raise one';
    else if (this.#former.length > 0)
      cause = `its last instance, on ${this.#former[0]}, is gone: start another`;
    else if (all.length > 0) cause = NO_MATCH;
    return new UsageError('NO_SUCH_MEMBER', `services.send "${this.service}": ${cause}`);
  }

  #matches({ tags, weight }: Pick<ServiceInstance, 'tags' | 'weight'>): boolean {
    return weight > 0 && hasTags(tags, this.#where);
  }
}

const NO_MATCH =
  'no instance matches `where`: pass these `tags` to `serve` or `offer`, not to the member';
