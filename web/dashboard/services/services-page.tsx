import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ServiceInstance } from '../../../src/features/services/instance.ts';
import type { ServiceCounts } from '../../../src/agent/client/status/cluster-status.ts';
import { healthyIn } from '../../../src/features/services/by-service.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { client, members } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { useSummary } from '../agent/use-summary.ts';
import { LevelMark } from '../level-mark.tsx';
import { Problem } from '../problem.tsx';
import { hasTags, type Tags } from '../../../src/membership/members/member-info.ts';
import { matchesSearch } from '../search.ts';
import { SearchField } from '../search-field.tsx';
import { isLive } from '../../../src/membership/api/member.ts';
import { TagFilter } from '../tag-filter.tsx';
import { InstanceTable } from './instance-table.tsx';
import { healthText, levelOf } from './service-health.ts';

const TEXTS = {
  en: {
    title: 'Services',
    none:
      'No services yet. Register one with cluster.services.offer, or under services in a ' +
      'config file.',
    lost: (count: string) => `${count} on dead members, not listed`,
    search: 'Search services',
    hint: 'Service, member or tag=value',
    noMatch: 'No matching services. Try removing a search term or filter.',
    more: (count: number) => `${count} more are hidden. Search to narrow the list.`,
  },
  zh: {
    title: '服务',
    none: '没有成员提供服务。请使用 cluster.services.offer，或配置文件中的 services。',
    lost: (count: string) => `${count} 个实例因成员故障而丢失`,
    search: '搜索服务',
    hint: '服务、成员或 标签=值',
    noMatch: '没有符合条件的服务。请去掉一个词或筛选条件。',
    more: (count: number) => `另有 ${count} 个：请搜索。`,
  },
};

const SERVICES_MAX = 100;
/** A long list costs the agent more, so it is read less often: 10,000 instances every 20 s. */
const MS_PER_INSTANCE = 2;

export function ServicesPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value: status, isStale, problem } = useSummary();
  const counted = status?.services ?? [];
  const size = counted.reduce((sum, { healthy, unhealthy }) => sum + healthy + unhealthy, 0);
  const listed = usePolledAnswer(async () => client.services(), 1000 + size * MS_PER_INSTANCE);
  // The list can be older than the news of a failure.
  const instances = (listed.value ?? []).filter(({ member }) => {
    const known = members.value.get(member);
    return known === undefined || isLive(known);
  });
  const all = status?.servicesOmitted ? withOmitted(counted, instances) : counted;
  const chosen = useSignal<Tags>({});
  const search = useSignal('');
  const shown = instances.filter(
    ({ address, member, service, tags }) =>
      hasTags(tags, chosen.value) &&
      matchesSearch(search.value, `${service} ${member} ${address}`, tags),
  );
  const byName = Map.groupBy(shown, ({ service }) => service);
  const hasTagFilter = Object.keys(chosen.value).length > 0;
  const services = all.filter(
    ({ name }) => byName.has(name) || (!hasTagFilter && matchesSearch(search.value, name)),
  );
  return (
    <main tabIndex={-1} class="services">
      <Problem error={problem ?? listed.problem} />
      <section class="panel">
        <Heading title={texts.title} services={all} isStale={isStale} />
        {status?.services.length === 0 ? (
          <p class="quiet">{texts.none}</p>
        ) : (
          <div class="row">
            <SearchField
              label={texts.search}
              hint={texts.hint}
              value={search.value}
              onChange={(text) => (search.value = text)}
            />
          </div>
        )}
        <TagFilter items={shown} chosen={chosen.value} onChange={(tags) => (chosen.value = tags)} />
        {all.length > 0 && listed.value !== undefined && services.length === 0 && (
          <p class="quiet">{texts.noMatch}</p>
        )}
      </section>
      {services.slice(0, SERVICES_MAX).map((service) => (
        <section key={service.name} class="panel">
          <Heading title={service.name} services={[service]} isStale={isStale} />
          {service.recentlyLost > 0 && (
            <p class="lost">✕ {texts.lost(numberText(service.recentlyLost))}</p>
          )}
          {byName.has(service.name) && (
            <InstanceTable instances={byName.get(service.name)!} by="member" />
          )}
        </section>
      ))}
      {services.length > SERVICES_MAX && (
        <p class="quiet">{texts.more(services.length - SERVICES_MAX)}</p>
      )}
    </main>
  );
}

/** Counts whole services, so that a filter can't hide a failure. */
function Heading(props: {
  title: string;
  services: readonly ServiceCounts[];
  isStale: boolean;
}): JSX.Element {
  const { isStale, services, title } = props;
  if (services.length === 0) return <h2>{title}</h2>;
  return (
    <h2>
      <LevelMark level={isStale ? 'unknown' : levelOf(services)} />
      <bdi>{title}</bdi> <small class="quiet">{healthText(services)}</small>
    </h2>
  );
}

/** Adds the services that didn't fit in the summary, so that a search finds them. */
function withOmitted(
  counted: readonly ServiceCounts[],
  instances: readonly ServiceInstance[],
): ServiceCounts[] {
  const omitted = Map.groupBy(instances, ({ service }) => service);
  for (const { name } of counted) omitted.delete(name);
  const added = Array.from(omitted, ([name, own]) => {
    const healthy = healthyIn(own);
    return { name, healthy, unhealthy: own.length - healthy, lost: 0, recentlyLost: 0 };
  });
  return [...counted, ...added];
}
