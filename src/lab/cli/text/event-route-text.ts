import type { EventRoute } from '../../scenario/event-route.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, wrapped } from './results.ts';

/** One line for each node that received the event, by time. */
export function eventRouteText(route: EventRoute, { seconds, show }: SimTexts): string {
  const { columns, missing, published } = show.event;
  const rows = route.receipts.map(({ afterMs, copies, from, hops, node }) => ({
    [columns.afterMs]: afterMs.toFixed(1),
    [columns.node]: node,
    [columns.from]: from,
    [columns.hops]: hops,
    [columns.copies]: copies,
  }));
  const at = seconds((route.publishedMs / 1000).toFixed(1));
  const head = published(route.event, route.publisher, at);
  const table = rows.length === 0 ? '' : `\n${alignedTable(rows)}`;
  const others = route.missing.length === 0 ? '' : `\n${wrapped(missing(route.missing))}`;
  return `${head}\n${table}${others}`;
}
