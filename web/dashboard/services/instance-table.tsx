import type { JSX } from 'preact';
import type { ServiceInstance } from '../../../src/features/services/instance.ts';
import { textsOf } from '../../shared/language.ts';
import { tagsText } from '../overview/select-members.ts';
import { memberHref } from '../route.ts';
import { useBounded } from '../use-bounded.tsx';
import { FailureReason } from './failure-reason.tsx';

const TEXTS = {
  en: {
    member: 'Member',
    service: 'Service',
    health: 'Health',
    healthy: 'healthy',
    failing: 'failing',
    weight: 'Weight',
    load: 'Load',
  },
  zh: {
    member: '成员',
    service: '服务',
    health: '健康状况',
    healthy: '健康',
    failing: '异常',
    weight: '权重',
    load: '负载',
  },
};

/** The instances of one service by member, or those of one member by service. */
export function InstanceTable(props: {
  instances: readonly ServiceInstance[];
  by: 'member' | 'service';
}): JSX.Element {
  const texts = textsOf(TEXTS);
  const failingFirst = props.instances.toSorted(
    (a, b) => Number(a.isHealthy) - Number(b.isHealthy),
  );
  const [shown, more] = useBounded(failingFirst, INSTANCES_SHOWN);
  return (
    <>
      <table class="entries instances">
        <thead>
          <tr>
            <th>{texts[props.by]}</th>
            <th>{texts.health}</th>
            <th class="figure">{texts.weight}</th>
            <th class="figure">{texts.load}</th>
          </tr>
        </thead>
        <tbody>
          {shown.map(({ address, member, service, tags, isHealthy, why, weight, load }, i) => (
            <tr key={i}>
              <td>
                {props.by === 'service' ? (
                  <bdi>{service}</bdi>
                ) : (
                  <a href={memberHref(member)}>
                    <bdi>{member}</bdi>
                  </a>
                )}{' '}
                <small class="quiet">
                  {address} <bdi>{tagsText(tags)}</bdi>
                </small>
              </td>
              <td>
                <strong class={isHealthy ? 'alive' : 'dead'}>
                  {isHealthy ? `✓ ${texts.healthy}` : `✕ ${texts.failing}`}
                </strong>{' '}
                <FailureReason why={why} />
              </td>
              <td class="figure">{weight}</td>
              <td class="figure">{Number(load.toFixed(2))}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}

/** Keeps several services on one screen. */
const INSTANCES_SHOWN = 5;
