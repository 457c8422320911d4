/** Checks a member's answer to `CALLS_QUERY`, and fills in the fields that it left out. */
import { z } from 'zod';
import { ROW_STATES, SHORTAGES } from '../../features/services/calls/report.ts';
import { WHY_LENGTH_MAX } from '../../features/services/instance.ts';

const name = z.string().max(256);
const count = z.int().nonnegative().default(0);
const flag = z.boolean().default(false);

export const slotFigures = z.object({
  slots: count,
  running: count,
  oldestRunningMs: count,
  queued: count,
  hung: count,
  isResting: flag,
  waitsFor: name.exactOptional(),
  recent: count,
  failed: count,
  cancelled: count,
  isFailing: flag,
  medianMs: count,
  lastError: z
    .object({ text: z.string().max(WHY_LENGTH_MAX), kind: name.exactOptional(), agoMs: count })
    .exactOptional(),
});

export const waitFigures = z.object({ waiting: count, oldestWaitMs: count, gaveUp: count });

export const memberReport = z.object({
  served: z.array(slotFigures.extend({ skill: name })),
  called: z.array(waitFigures.extend({ skill: name, shortage: z.enum(SHORTAGES).exactOptional() })),
  open: z.array(z.tuple([name, z.enum(ROW_STATES), count, name.optional(), count.optional()])),
  lacksSkills: flag,
  lacksCalls: flag,
});

export type CheckedReport = z.output<typeof memberReport>;
