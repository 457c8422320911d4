/** Judges services by the agent's summary, which includes the instances on dead members. */
import type { ServiceCounts } from '../../../src/agent/client/status/cluster-status.ts';
import { serviceLevel } from '../../../src/agent/client/status/counts.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import type { Level } from '../status.ts';

const TEXTS = {
  en: {
    share: (some: string, all: string) => `${some} of ${all} healthy`,
    lost: (count: string) => `, ${count} lost`,
    earlier: (count: string) => ` (${count} lost earlier)`,
  },
  zh: {
    share: (some: string, all: string) => `${all} 个实例中 ${some} 个健康`,
    lost: (count: string) => `，${count} 个丢失`,
    earlier: (count: string) => `（早先丢失 ${count} 个）`,
  },
};

/** The worst level among these services. */
export function levelOf(services: readonly ServiceCounts[]): Level {
  const levels = new Set(services.map(serviceLevel));
  return levels.has('failing') ? 'failing' : levels.has('warning') ? 'warning' : 'ok';
}

/** Example: `700 of 1,000 healthy, 300 lost`. */
export function healthText(services: readonly ServiceCounts[]): string {
  const texts = textsOf(TEXTS);
  const sum = (field: Exclude<keyof ServiceCounts, 'name'>): number =>
    services.reduce((total, service) => total + service[field], 0);
  const healthy = sum('healthy');
  const lost = sum(healthy === 0 ? 'lost' : 'recentlyLost');
  const earlier = sum('lost') - lost;
  return (
    texts.share(numberText(healthy), numberText(healthy + sum('unhealthy') + lost)) +
    (lost > 0 ? texts.lost(numberText(lost)) : '') +
    (earlier > 0 ? texts.earlier(numberText(earlier)) : '')
  );
}
