import { zoneOf } from '../membership/members/member-info.ts';
import type { ZoneSummary } from '../membership/zones/zones.ts';
import type { Cluster } from './cluster.ts';

/** Limits answers and the labels of metrics, because other members choose the names. */
const ZONES_MAX = 64;

/**
 * Returns the own zone, then lost zones, then the others. A lost zone has dead members and no live
 * one. It stays listed until these members return, are evicted or are forgotten.
 */
export function listZones(
  cluster: Pick<Cluster, 'zones' | 'members'>,
  own: string | null,
): {
  readonly zones: ZoneSummary[];
  readonly zonesOmitted: number;
} {
  const live = cluster.zones ?? [];
  const dead = cluster.members.all().filter(({ status }) => status === 'dead');
  const lost = new Set(dead.map(zoneOf));
  for (const name of ['', ...live.map((zone) => zone.name)]) lost.delete(name);
  const zones = [
    ...live.filter(({ name }) => name === own),
    ...[...lost].sort().map((name) => ({ name, members: 0, relays: [] })),
    ...live.filter(({ name }) => name !== own),
  ];
  return { zones: zones.slice(0, ZONES_MAX), zonesOmitted: Math.max(0, zones.length - ZONES_MAX) };
}
