/** Judges services by the agent's summary, which includes the instances on dead members. */
import type { ServiceCounts } from '../../../src/agent/client/status/cluster-status.ts';
import { serviceLevel } from '../../../src/agent/client/status/counts.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import type { Level } from '../status.ts';

const TEXTS = {
  en: {
    share: (some: string, all: string) => `${some} of ${all} healthy`,
    up: (some: string, all: string) => `${some} of ${all} up`,
    lost: (count: string) => `, ${count} lost`,
    earlier: (count: string) => ` (${count} lost earlier)`,
    none: 'no instance',
    troubles: (some: string) => `, but ${some}`,
    unreported: (count: string) => `calls are unknown for ${count}`,
    hung: 'handlers are hung',
    failing: 'calls are failing',
    backlog: 'calls wait too long',
    'no-instance': 'calls find no instance',
  },
  zh: {
    share: (some: string, all: string) => `${all} 个实例中 ${some} 个健康`,
    up: (some: string, all: string) => `${all} 个实例中 ${some} 个在线`,
    lost: (count: string) => `，${count} 个丢失`,
    earlier: (count: string) => `（早先丢失 ${count} 个）`,
    none: '没有实例',
    troubles: (some: string) => `，但${some}`,
    unreported: (count: string) => `其中 ${count} 个的调用情况未知`,
    hung: '有处理函数挂起',
    failing: '调用持续失败',
    backlog: '调用等待过久',
    'no-instance': '调用找不到实例',
  },
};

/** The worst level among these services. */
export function levelOf(services: readonly ServiceCounts[]): Level {
  const levels = new Set(services.map(serviceLevel));
  return levels.has('failing') ? 'failing' : levels.has('warning') ? 'warning' : 'ok';
}

/**
 * Example: `700 of 1,000 healthy, 300 lost`.
 *
 * @param unreported number of instances whose calls are unknown
 */
export function healthText(services: readonly ServiceCounts[], unreported = 0): string {
  const texts = textsOf(TEXTS);
  const sum = (field: Exclude<keyof ServiceCounts, 'name' | 'troubles'>): number =>
    services.reduce((total, service) => total + service[field], 0);
  const healthy = sum('healthy');
  const lost = sum(healthy === 0 ? 'lost' : 'recentlyLost');
  const earlier = sum('lost') - lost;
  if (healthy + sum('unhealthy') + lost === 0) return texts.none;
  const [trouble] = services.flatMap(({ troubles = [] }) => troubles);
  const doubt = trouble
    ? texts[trouble.type]
    : unreported > 0 && texts.unreported(numberText(unreported));
  return (
    texts[doubt ? 'up' : 'share'](
      numberText(healthy),
      numberText(healthy + sum('unhealthy') + lost),
    ) +
    (lost > 0 ? texts.lost(numberText(lost)) : '') +
    (earlier > 0 ? texts.earlier(numberText(earlier)) : '') +
    (healthy > 0 && doubt ? texts.troubles(doubt) : '')
  );
}
