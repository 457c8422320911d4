import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import { isLoadReport, SERVICE_PREFIX } from '../instance.ts';
import type { States } from './catalog.ts';
import type { Offers } from './offers.ts';

/** Warns once, on the members that report their load, if all reports together are too many. */
export function warnOfLoadFlood(node: NodeHandle, offers: Offers, states: States): void {
  let [sinceMs, reports] = [-Infinity, 0];
  states.onChange(({ json, key }) => {
    if (!offers.reportsLoad || !key.startsWith(SERVICE_PREFIX) || !isLoadReport(...json())) return;
    reports++;
    const now = node.platform.now();
    if (now < sinceMs + WINDOW_MS) return;
    const perSecond = (1000 * reports) / (now - sinceMs);
    [sinceMs, reports] = [now, 0];
    if (perSecond < REPORTS_PER_SECOND_MAX) return;
    if (perSecond * [...node.last!.allMembers(true)].length >= COPIES_PER_SECOND_MAX)
      node.warnOfUse(FLOOD);
  });
}

const FLOOD =
  'load reports are flooding the cluster, because each setLoad goes to every member: use ' +
  '`services.serve` and `services.send`, which need none, or rely on weights';
const WINDOW_MS = 10_000;
/** Above 32 members, this many cost each member over 10 kB/s. */
const REPORTS_PER_SECOND_MAX = 40;
/** A small cluster can afford more reports, because each has few receivers. */
const COPIES_PER_SECOND_MAX = 2000;
