import type { JSX } from 'preact';
import { conditionOf } from '../../../src/agent/client/calls/call-report.ts';
import type { InstanceWithCalls } from '../../../src/agent/client/calls/with-calls.ts';
import { textsOf } from '../../shared/language.ts';
import { tagsText } from '../overview/select-members.ts';
import { memberHref } from '../route.ts';
import { useBounded } from '../use-bounded.tsx';
import { CallNotes, SlotsInUse } from './call-figures.tsx';
import { FailureReason } from './failure-reason.tsx';

const TEXTS = {
  en: {
    member: 'Member',
    service: 'Service',
    skill: 'Skill',
    health: 'Health',
    calls: 'Calls',
    weight: 'Weight',
    load: 'Load',
    healthy: 'healthy',
    busy: 'busy',
    failing: 'failing',
    resting: 'resting',
    hung: 'hung',
    unknown: 'unknown',
  },
  zh: {
    member: '成员',
    service: '服务',
    skill: '技能',
    health: '健康状况',
    calls: '调用',
    weight: '权重',
    load: '负载',
    healthy: '健康',
    busy: '繁忙',
    failing: '异常',
    resting: '休息中',
    hung: '挂起',
    unknown: '未知',
  },
};

/** The sign and the colour of each condition, worst first. */
const MARKS = {
  hung: ['✕', 'dead'],
  resting: ['✕', 'dead'],
  failing: ['✕', 'dead'],
  unknown: ['?', 'suspect'],
  busy: ['✓', 'alive'],
  healthy: ['✓', 'alive'],
} as const;
const ORDER = Object.keys(MARKS);

interface Props {
  readonly instances: readonly InstanceWithCalls[];
  readonly by: 'member' | 'service';
}

/** The instances of one service by member, or those of one member by service. */
export function InstanceTable({ by, instances }: Props): JSX.Element {
  const { servers, skills } = Object.groupBy(instances, ({ calls }) =>
    calls === undefined ? 'servers' : 'skills',
  );
  return (
    <>
      {servers && <Table instances={servers} by={by} areSkills={false} />}
      {skills && <Table instances={skills} by={by} areSkills />}
    </>
  );
}

/** A skill has no address or load, so it shows its calls instead. */
function Table({ areSkills, by, instances }: Props & { areSkills: boolean }): JSX.Element {
  const texts = textsOf(TEXTS);
  const rankOf = (instance: InstanceWithCalls): number => ORDER.indexOf(healthOf(instance));
  const worstFirst = instances.toSorted((a, b) => rankOf(a) - rankOf(b));
  const [shown, more] = useBounded(worstFirst, INSTANCES_SHOWN);
  return (
    <>
      <table class="entries instances">
        <thead>
          <tr>
            <th>{texts[areSkills && by === 'service' ? 'skill' : by]}</th>
            <th>{texts.health}</th>
            {areSkills && <th>{texts.calls}</th>}
            <th class="figure">{texts.weight}</th>
            {!areSkills && <th class="figure">{texts.load}</th>}
          </tr>
        </thead>
        <tbody>
          {shown.map((instance, i) => (
            <Row key={i} instance={instance} by={by} />
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}

function Row({ by, instance }: Pick<Props, 'by'> & { instance: InstanceWithCalls }): JSX.Element {
  const { address, calls, load, member, service, tags, weight, why } = instance;
  const health = healthOf(instance);
  const [sign, colour] = MARKS[health];
  return (
    <>
      <tr>
        <td>
          {by === 'service' ? (
            <bdi>{service}</bdi>
          ) : (
            <a href={memberHref(member)}>
              <bdi>{member}</bdi>
            </a>
          )}{' '}
          <small class="quiet">
            {calls === undefined && address} <bdi>{tagsText(tags)}</bdi>
          </small>
        </td>
        <td>
          <strong class={colour}>
            {sign} {textsOf(TEXTS)[health]}
          </strong>{' '}
          <FailureReason why={why} />
        </td>
        {calls !== undefined && <td>{calls === null ? '?' : <SlotsInUse calls={calls} />}</td>}
        <td class="figure">{weight}</td>
        {calls === undefined && <td class="figure">{Number(load.toFixed(2))}</td>}
      </tr>
      {calls && <CallNotes calls={calls} />}
    </>
  );
}

function healthOf({ calls, isHealthy }: InstanceWithCalls): keyof typeof MARKS {
  if (!isHealthy) return 'failing';
  if (calls === null) return 'unknown';
  return calls === undefined ? 'healthy' : conditionOf(calls);
}

/** Keeps several services on one screen. */
const INSTANCES_SHOWN = 5;
