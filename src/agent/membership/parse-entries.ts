/** Checks the entries of a history that another member has sent. */
import { z } from 'zod';
import type { HistoryEntry } from '../../cluster/events/history-entry.ts';

/** Leaves out what is malformed, or has a type of a later release. */
export function parseEntries(items: readonly unknown[]): HistoryEntry[] {
  return items.filter((item): item is HistoryEntry => entry.safeParse(item).success);
}

const entry = z.lazy(() => {
  const [text, number, flag] = [z.string(), z.number(), z.boolean()];
  /** A `Date` cannot show a later time. */
  const time = number.min(0).max(8.64e15);
  const met = z.enum(['silence', 'refused', 'gone']);
  const accusers = z.array(z.object({ by: text, met }));
  const expired = z.object({ at: time, by: z.enum(['certificate', 'until']) }).optional();
  const path = z.object({
    tookMs: number,
    stream: met.or(z.enum(['open', 'untried'])),
    helpers: z.array(z.object({ name: text, met: met.optional(), tookMs: number.optional() })),
    rttMs: number.optional(),
    health: number,
  });

  const fieldsByType: Record<HistoryEntry['type'], z.ZodRawShape> = {
    joined: { address: text, runningSince: time.optional() },
    rejoined: {
      address: text,
      why: z.enum(['restarted', 'returned']),
      before: z.object({ status: text, life: text }),
    },
    suspected: {
      accuser: text,
      accusers,
      path: path.optional(),
      again: flag,
      suspects: number,
      members: number,
      refusing: number.optional(),
      outage: number.optional(),
      health: number,
      expired,
    },
    refuted: { afterMs: number, withdrawn: flag.optional() },
    failed: { accusers, own: flag, afterMs: number, outage: number.optional(), expired },
    left: {},
    evicted: {},
    unsound: {},
    sound: {},
    updated: { address: text, changed: z.array(z.enum(['address', 'streams', 'tags'])) },
    accused: { status: z.enum(['suspect', 'dead']), accusers, health: number },
    slept: { forMs: number },
  };

  return z.union(
    Object.entries(fieldsByType).map(([type, fields]) =>
      z.object({
        type: z.literal(type),
        at: time,
        life: text,
        address: text.optional(),
        ...fields,
      }),
    ),
  );
});
