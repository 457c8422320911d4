import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ServiceInstance } from '../../../src/features/services/instance.ts';
import type { SkillCalls, SkillReport } from '../../../src/agent/client/calls/call-report.ts';
import { troubleText, unansweredText } from '../../../src/agent/client/calls/call-texts.ts';
import { withCalls, type InstanceWithCalls } from '../../../src/agent/client/calls/with-calls.ts';
import type { ServiceCounts } from '../../../src/agent/client/status/cluster-status.ts';
import { healthyIn } from '../../../src/features/services/by-service.ts';
import { durationText, numberText } from '../../shared/format.ts';
import { language, textsOf } from '../../shared/language.ts';
import { client, members } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { useSummary } from '../agent/use-summary.ts';
import { LevelMark } from '../level-mark.tsx';
import { Problem } from '../problem.tsx';
import { Prose } from '../prose.tsx';
import { hasTags, type Tags } from '../../../src/membership/members/member-info.ts';
import { matchesSearch } from '../search.ts';
import { SearchField } from '../search-field.tsx';
import { isLive } from '../../../src/membership/api/member.ts';
import { TagFilter } from '../tag-filter.tsx';
import { SkillFigures } from './call-figures.tsx';
import { InstanceTable } from './instance-table.tsx';
import { healthText, levelOf } from './service-health.ts';

const TEXTS = {
  en: {
    title: 'Services',
    none:
      'No services yet. Register one with `cluster.services.offer` or `serve`, or under ' +
      '`services` in a config file.',
    lost: (count: string) => `${count} on dead members, not listed`,
    age: (time: string) => `The calls were counted ${time} ago.`,
    search: 'Search services',
    hint: 'Service, member or tag=value',
    noMatch: 'No matching services. Try removing a search term or filter.',
    more: (count: number) => `${count} more are hidden. Search to narrow the list.`,
  },
  zh: {
    title: '服务',
    none: '没有成员提供服务。请使用 `cluster.services.offer` 或 `serve`，或配置文件中的 `services`。',
    lost: (count: string) => `${count} 个实例因成员故障而丢失`,
    age: (time: string) => `调用数据统计于 ${time}前。`,
    search: '搜索服务',
    hint: '服务、成员或 标签=值',
    noMatch: '没有符合条件的服务。请去掉一个词或筛选条件。',
    more: (count: number) => `另有 ${count} 个：请搜索。`,
  },
};

const SERVICES_MAX = 100;
/** Older figures are labelled with their age. */
const CURRENT_MS = 6000;
/** A long list costs the agent more, so it is read less often: 10,000 instances every 20 s. */
const MS_PER_INSTANCE = 2;

/** A daemon that is cut off shows its own side. */
const listInstances = async () => client.services({ partial: true });

export function ServicesPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value: status, isStale, problem } = useSummary();
  const counted = status?.services ?? [];
  const size = counted.reduce((sum, { healthy, unhealthy }) => sum + healthy + unhealthy, 0);
  const listed = usePolledAnswer(listInstances, 1000 + size * MS_PER_INSTANCE);
  const { value: report, problem: callProblem } = usePolledAnswer(async () => client.skills());
  // The list can be older than the news of a failure.
  const instances = withCalls((report && listed.value) ?? [], report).filter(({ member }) => {
    const known = members.value.get(member);
    return known === undefined || isLive(known);
  });
  const skills = new Map(report?.skills.map((skill) => [skill.name, skill]));
  const all = status ? withOthers(counted, instances, skills.keys()) : [];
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
      <Problem error={problem ?? listed.problem ?? callProblem} />
      <section class="panel">
        <Heading
          title={texts.title}
          services={all}
          skills={report?.skills ?? []}
          isStale={isStale}
        />
        {status !== undefined && all.length === 0 ? (
          <NoServices />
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
        {report?.skills[0] && <Gaps report={report} />}
        <TagFilter items={shown} chosen={chosen.value} onChange={(tags) => (chosen.value = tags)} />
        {all.length > 0 && report && listed.value && services.length === 0 && (
          <p class="quiet">{texts.noMatch}</p>
        )}
      </section>
      {services.slice(0, SERVICES_MAX).map((service) => (
        <ServicePanel
          key={service.name}
          service={service}
          skill={skills.get(service.name)}
          haveAllAnswered={report?.unanswered.length === 0}
          instances={byName.get(service.name) ?? []}
          isStale={isStale}
        />
      ))}
      {services.length > SERVICES_MAX && (
        <p class="quiet">{texts.more(services.length - SERVICES_MAX)}</p>
      )}
    </main>
  );
}

function NoServices(): JSX.Element {
  return (
    <p class="quiet">
      <Prose text={textsOf(TEXTS).none} />
    </p>
  );
}

function ServicePanel(props: {
  service: ServiceCounts;
  skill: SkillCalls | undefined;
  haveAllAnswered: boolean;
  instances: readonly InstanceWithCalls[];
  isStale: boolean;
}): JSX.Element {
  const { haveAllAnswered, instances, isStale, service, skill } = props;
  const { name, recentlyLost, troubles = [] } = service;
  return (
    <section class="panel">
      <Heading title={name} services={[service]} skills={skill ? [skill] : []} isStale={isStale} />
      {recentlyLost > 0 && <p class="lost">✕ {textsOf(TEXTS).lost(numberText(recentlyLost))}</p>}
      <ul class="plain troubles">
        {troubles.map((trouble) => (
          <li key={trouble.type}>
            <Prose text={troubleText(name, trouble, language.value)} quoted={service} />
          </li>
        ))}
      </ul>
      {skill && <SkillFigures skill={skill} haveAllAnswered={haveAllAnswered} />}
      <InstanceTable instances={instances} by="member" />
    </section>
  );
}

/** Says what the figures of calls lack, and how old they are in a large cluster. */
function Gaps({ report: { ageMs, unanswered } }: { report: SkillReport }): JSX.Element {
  return (
    <ul class="plain troubles quiet">
      {unanswered.map((members) => (
        <li key={members.why}>{unansweredText(members, language.value)}</li>
      ))}
      {ageMs > CURRENT_MS && <li>{textsOf(TEXTS).age(durationText(ageMs))}</li>}
    </ul>
  );
}

/** Counts whole services, so that a filter can't hide a failure. */
function Heading(props: {
  title: string;
  services: readonly ServiceCounts[];
  skills: readonly SkillCalls[];
  isStale: boolean;
}): JSX.Element {
  const { isStale, services, skills, title } = props;
  if (services.length === 0) return <h2>{title}</h2>;
  const level = levelOf(services);
  const unreported = skills.reduce((sum, skill) => sum + skill.unreported.length, 0);
  const isUnproven = unreported > 0 || services.every(({ healthy }) => healthy === 0);
  return (
    <h2>
      <LevelMark level={isStale || (level === 'ok' && isUnproven) ? 'unknown' : level} />
      <bdi>{title}</bdi> <small class="quiet">{healthText(services, unreported)}</small>
    </h2>
  );
}

/** Adds the services that didn't fit in the summary, and the skills that calls are waiting for. */
function withOthers(
  counted: readonly ServiceCounts[],
  instances: readonly ServiceInstance[],
  skills: Iterable<string>,
): ServiceCounts[] {
  const omitted = Map.groupBy(instances, ({ service }) => service);
  for (const name of skills) if (!omitted.has(name)) omitted.set(name, []);
  for (const { name } of counted) omitted.delete(name);
  const added = Array.from(omitted, ([name, own]) => {
    const healthy = healthyIn(own);
    return { name, healthy, unhealthy: own.length - healthy, lost: 0, recentlyLost: 0 };
  });
  return [...counted, ...added];
}
