import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ServiceInstance } from '../../../src/features/services/instance.ts';
import { byService, healthyIn } from '../../../src/features/services/by-service.ts';
import { textsOf } from '../../shared/language.ts';
import { client } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';
import { hasTags, type Tags } from '../../../src/membership/members/member-info.ts';
import { SearchField } from '../search-field.tsx';
import { TagFilter } from '../tag-filter.tsx';
import { InstanceTable } from './instance-table.tsx';

const TEXTS = {
  en: {
    title: 'Services',
    none:
      'No services yet. Register one with cluster.services.offer, or under services in a ' +
      'config file.',
    share: (healthy: number, all: number) => `${healthy} of ${all} healthy`,
    search: 'Search services',
    hint: 'Service or member',
    more: (count: number) => `${count} more are hidden. Search to narrow the list.`,
  },
  zh: {
    title: '服务',
    none: '没有成员提供服务。请使用 cluster.services.offer，或配置文件中的 services。',
    share: (healthy: number, all: number) => `${all} 个实例中 ${healthy} 个健康`,
    search: '搜索服务',
    hint: '服务或成员',
    more: (count: number) => `另有 ${count} 个：请搜索。`,
  },
};

const SERVICES_MAX = 100;

export function ServicesPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value: all, problem } = usePolledAnswer(async () => client.services());
  const chosen = useSignal<Tags>({});
  const search = useSignal('');
  const wanted = search.value.trim().toLowerCase();
  const shown = (all ?? []).filter(
    ({ member, service, tags }) =>
      hasTags(tags, chosen.value) && `${service} ${member}`.toLowerCase().includes(wanted),
  );
  const services = byService(shown);
  return (
    <main tabIndex={-1} class="services">
      <Problem error={problem} />
      <section class="panel">
        <h2>
          {texts.title} <small class="quiet">{texts.share(healthyIn(shown), shown.length)}</small>
        </h2>
        {all?.length === 0 ? (
          <p class="quiet">{texts.none}</p>
        ) : (
          <SearchField
            label={texts.search}
            hint={texts.hint}
            value={search.value}
            onChange={(text) => (search.value = text)}
          />
        )}
        <TagFilter items={shown} chosen={chosen.value} onChange={(tags) => (chosen.value = tags)} />
      </section>
      {services.slice(0, SERVICES_MAX).map(([name, instances]) => (
        <ServicePanel key={name} instances={instances} />
      ))}
      {services.length > SERVICES_MAX && (
        <p class="quiet">{texts.more(services.length - SERVICES_MAX)}</p>
      )}
    </main>
  );
}

function ServicePanel({ instances }: { instances: readonly ServiceInstance[] }): JSX.Element {
  const texts = textsOf(TEXTS);
  const healthy = healthyIn(instances);
  return (
    <section class="panel">
      <h2>
        <bdi>{instances[0]!.service}</bdi>{' '}
        <small class="quiet">{texts.share(healthy, instances.length)}</small>
      </h2>
      <InstanceTable instances={instances} by="member" />
    </section>
  );
}
