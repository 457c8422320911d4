import type { ServiceInstance } from '../../features/services/instance.ts';
import { tagsText } from './member-table.ts';
import { span, type StyledLine } from './paint.ts';
import { plainTable } from './plain-table.ts';
import { paragraph, shortened } from './width.ts';

/** Output of `hearsay services`: a row for each instance, and below it why it fails. */
export function serviceLines(instances: readonly ServiceInstance[], columns: number): StyledLine[] {
  if (instances.length === 0) return [[span('No instances are listed.')]];
  const rows = instances.map(({ service, isHealthy, address, member, weight, load, tags }) => [
    shortened(service, Math.floor(columns / 5)),
    isHealthy ? 'healthy' : 'FAILING',
    address,
    shortened(member, Math.floor(columns / 5)),
    String(weight),
    String(Number(load.toFixed(2))),
    tagsText(tags) || '-',
  ]);
  const head = ['service', 'health', 'address', 'member', 'weight', 'load', 'tags'];
  return plainTable(head, rows, columns).flatMap((line, i) => {
    const why = instances[i - 1]?.why;
    return why === undefined ? [line] : [line, ...paragraph('  ', why, columns)];
  });
}
