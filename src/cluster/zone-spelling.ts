import { BoundedMap } from '../core/index.ts';
import { zoneOf } from '../membership/members/member-info.ts';
import type { Logger } from './events/logger.ts';
import type { Member } from '../membership/api/member.ts';
import type { NodeInstance } from './node-instance.ts';
import { printable } from '../core/printable.ts';

/** Warns once of zone names that differ only in case, because that is probably a mistake. */
export class ZoneSpelling {
  readonly #logger: Logger;
  /** Last checked spelling by the name in lower case; `true` after the warning. */
  readonly #checked = new BoundedMap<string, string | true>(ZONES_MAX);

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Call it when a member may have entered a zone. */
  check(instance: NodeInstance, member: Pick<Member, 'tags'>): void {
    const zone = zoneOf(member);
    const key = zone.toLowerCase();
    const checked = this.#checked.get(key);
    if (checked === zone || checked === true) return;
    const twin = instance.zones?.find(({ name }) => name !== zone && name.toLowerCase() === key);
    this.#checked.set(key, twin === undefined ? zone : true);
    if (twin === undefined) return;
    const names = printable([zone, twin.name].sort().join(' and '));
    this.#logger.warn(
      `zones ${names} differ only in case: if they are the same zone, use one spelling`,
    );
  }
}

/** Far more zones than a cluster has. Other members choose the names. */
const ZONES_MAX = 1024;
