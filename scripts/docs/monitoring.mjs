// The table of metrics in docs/guide/monitoring.md.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

export async function metricTable() {
  const { GROUP_METRICS } = await compiled('adapters/metrics/metrics-group.js');
  const rows = GROUP_METRICS.map(({ name, type, labels = [], help }) => [
    `\`${name}\``,
    type,
    labels.map((label) => `\`${label}\``).join(', '),
    help,
  ]);
  return table(['metric', 'type', 'labels', 'meaning'], rows);
}
