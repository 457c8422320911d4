/** Counts members by status and tag, and service instances by health. */
import type { Casualties } from './casualties.ts';
import type {
  ClusterStatus,
  CommonTag,
  ServiceCounts,
  StatusCounts,
  TagCounts,
} from './cluster-status.ts';
import type { Facts, KnownMember } from './facts.ts';

export function statusCounts(members: readonly KnownMember[]): StatusCounts {
  const counts = { alive: 0, suspect: 0, dead: 0, left: 0, evicted: 0 };
  for (const { status } of members) counts[status]++;
  return counts;
}

/** True if no member is live. Only a guest can see that, because it doesn't count itself. */
export function isDeserted({ members }: Pick<ClusterStatus, 'members'>): boolean {
  return members.alive + members.suspect === 0;
}

export function tagCounts(
  members: readonly KnownMember[],
  key: string,
  common: readonly CommonTag[],
): TagCounts {
  const named = new Set(common.filter((tag) => tag.key === key).map(({ value }) => value));
  const values = [...Map.groupBy(members, ({ tags }) => tags[key]!)]
    .filter(([value]) => typeof value === 'string')
    .map(([value, group]) => ({ value, ...statusCounts(group) }))
    .filter(({ alive, suspect, dead }) => alive + suspect + dead > 0)
    .sort(
      (a, b) =>
        Number(named.has(b.value)) - Number(named.has(a.value)) ||
        b.dead + b.suspect - (a.dead + a.suspect) ||
        b.alive - a.alive ||
        (a.value < b.value ? -1 : 1),
    );
  const shown = values.slice(0, VALUES_MAX);
  return { key, values: shown, valuesOmitted: values.length - shown.length };
}

/** Least healthy first. */
export function serviceCounts(facts: Facts, casualties: Casualties): ServiceCounts[] {
  const dead = new Set(facts.members.filter(({ status }) => status === 'dead').map(nameOf));
  const recent = new Set(casualties.failed.map(nameOf));
  const byName = Map.groupBy(countedInstances(facts, casualties), ({ service }) => service);
  const troubled = (facts.skills?.skills ?? []).filter(({ troubles }) => troubles.length > 0);
  const troublesOf = new Map(troubled.map(({ name, troubles }) => [name, { troubles }]));
  return [...new Set([...byName.keys(), ...troublesOf.keys()])]
    .map((name) => {
      const instances = byName.get(name) ?? [];
      const live = instances.filter(({ member }) => !dead.has(member));
      const healthy = live.filter(({ isHealthy }) => isHealthy).length;
      return {
        name,
        healthy,
        unhealthy: live.length - healthy,
        lost: instances.length - live.length,
        recentlyLost: instances.filter(({ member }) => recent.has(member)).length,
        ...troublesOf.get(name),
      };
    })
    .sort(
      (a, b) =>
        rankOf(a) - rankOf(b) || healthyShare(a) - healthyShare(b) || (a.name < b.name ? -1 : 1),
    );
}

type Level = 'ok' | 'warning' | 'failing';

/** Judges both the instances and the calls. */
export function serviceLevel(service: ServiceCounts): Level {
  const levels = [instanceLevel(service), ...(service.troubles ?? []).map(({ level }) => level)];
  return levels.includes('failing') ? 'failing' : levels.includes('warning') ? 'warning' : 'ok';
}

/** The instances of a replaced process aren't lost, unless its successor left a service empty. */
function countedInstances(
  { instances }: Facts,
  { justReplaced, replaced }: Casualties,
): Facts['instances'] {
  const gone = new Set(Array.from(replaced, nameOf));
  const latest = new Set(justReplaced.map(nameOf));
  const kept = instances.filter(({ member }) => !gone.has(member));
  const offered = new Set(kept.map(({ service }) => service));
  return [
    ...kept,
    ...instances.filter(({ member, service }) => latest.has(member) && !offered.has(service)),
  ];
}

/** A service that lost all its instances long ago may have been retired, so it only warns. */
export function instanceLevel({ healthy, lost, recentlyLost, unhealthy }: ServiceCounts): Level {
  if (unhealthy + recentlyLost > 0) return healthy === 0 ? 'failing' : 'warning';
  return healthy === 0 && lost > 0 ? 'warning' : 'ok';
}

function rankOf(service: ServiceCounts): number {
  return ['failing', 'warning', 'ok'].indexOf(serviceLevel(service));
}

function healthyShare({ healthy, unhealthy, recentlyLost }: ServiceCounts): number {
  return healthy && healthy / (healthy + unhealthy + recentlyLost);
}

function nameOf({ name }: Pick<KnownMember, 'name'>): string {
  return name;
}

/** More than the zones or versions of a large fleet. */
const VALUES_MAX = 50;
