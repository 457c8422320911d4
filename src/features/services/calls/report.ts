/** What one member tells an operator about its calls. It's only built when somebody asks. */
import { textBytes } from '../../../core/index.ts';
import { OWN_PREFIX } from '../../kit/payload.ts';

/** The built-in query. Without a `ListRequest`, the answer has no `open` calls. */
export const CALLS_QUERY = `${OWN_PREFIX}calls`;

export interface ListRequest {
  /** Null for all skills. */
  readonly skill: string | null;
  /** The most calls to list. */
  readonly limit: number;
}

/** Fields that are 0 or false are left out, so that most answers fit in one packet. */
export interface MemberReport {
  readonly served: readonly (Partial<SlotFigures> & Named)[];
  readonly called: readonly (Partial<WaitFigures> & Named)[];
  /** Those that have started come first, and then the oldest. */
  readonly open: readonly OpenRow[];
  /** True if some skills didn't fit. */
  readonly lacksSkills?: boolean;
  /** True if some open calls didn't fit. */
  readonly lacksCalls?: boolean;
}

export interface Named {
  readonly skill: string;
}

/** The calls at one instance of a skill. */
export interface SlotFigures {
  /** Its `concurrency`. */
  readonly slots: number;
  /** Handlers that are running, including hung ones. */
  readonly running: number;
  /** How long the oldest of them has been running, in ms. */
  readonly oldestRunningMs: number;
  /** Calls that have arrived, and wait for a slot, or for an earlier call with their key. */
  readonly queued: number;
  /** Handlers that are still running 2 s after their call timed out. */
  readonly hung: number;
  /** True if it takes only one call per rest, because several in a row have failed. */
  readonly isResting: boolean;
  /** The skill for which most of its handlers are waiting. */
  readonly waitsFor?: string;
  /** Number of its latest calls: up to 20, from the last 5 minutes. */
  readonly recent: number;
  /** How many of them threw, or were still running at their deadline. */
  readonly failed: number;
  /** How many of them their caller cancelled, or stopped reading. */
  readonly cancelled: number;
  /** True if at least three and half of the others failed, unless the last five succeeded. */
  readonly isFailing: boolean;
  /** Their median duration, in ms. */
  readonly medianMs: number;
  /** Its last failure, if that was in the last 5 minutes. */
  readonly lastError?: {
    /** Its message. A `read` token gets `kind` instead, because messages often quote a payload. */
    readonly text: string;
    /** Its class and code, if the member has reported them. */
    readonly kind?: string;
    readonly agoMs: number;
  };
}

/** The calls that wait for a skill in their callers. */
export interface WaitFigures {
  /** Calls that are waiting for a slot. */
  readonly waiting: number;
  /** How long the oldest of them has waited, in ms. */
  readonly oldestWaitMs: number;
  /** Calls in the last 30 s that timed out or were cancelled after a long wait. */
  readonly gaveUp: number;
  /** Why no instance can take them, if there is none. */
  readonly shortage?: Shortage;
}

/**
 * - `unknown`: no member offers the skill.
 * - `gone`: its last instance has stopped.
 * - `unhealthy`: all its health checks fail.
 * - `weightless`: all its instances have weight 0.
 * - `unmatched`: no instance has the tags in `where`.
 */
export type Shortage = (typeof SHORTAGES)[number];
export const SHORTAGES = ['unknown', 'gone', 'unhealthy', 'weightless', 'unmatched'] as const;

export type OpenRow = readonly [
  skill: string,
  state: RowState,
  waitedMs: number,
  /** The instance for a caller's row, and the caller for an instance's row. */
  peer?: string,
  runningMs?: number,
];

/**
 * A caller reports `waiting` and `sent`. An instance reports the others, without the wait of a call
 * that has started. `scheduled` is the other end of `sent`, and `direct` has not asked for a turn.
 */
export type RowState = (typeof ROW_STATES)[number];
export const ROW_STATES = [
  'waiting',
  'sent',
  'queued',
  'scheduled',
  'direct',
  'cancelled',
  'hung',
] as const;

/** The instances or the callers of one member. */
export interface Reporter<F> {
  figures(): Iterable<F & Named>;
  /** @param isWanted selects skills by name */
  openCalls(isWanted: (skill: string) => boolean): Iterable<OpenRow>;
}

/** @param request comes from another member */
export function memberReport(
  servers: Reporter<SlotFigures>,
  callers: Reporter<WaitFigures> | undefined,
  request: unknown,
): MemberReport {
  const { limit, skill } = Object(request) as Partial<ListRequest>;
  const isWanted = (name: string): boolean => name === (skill ?? name);
  const served = [...servers.figures()]
    .filter((each) => isWanted(each.skill))
    .sort((a, b) => b.hung + b.failed - (a.hung + a.failed) || b.running - a.running);
  const called = [...(callers?.figures() ?? [])]
    .filter((each) => isWanted(each.skill))
    .sort((a, b) => b.gaveUp - a.gaveUp || b.oldestWaitMs - a.oldestWaitMs);
  const open = (Number.isInteger(limit) ? [servers, callers] : [])
    .flatMap((side) => [...(side?.openCalls(isWanted) ?? [])])
    .sort((a, b) => b.length - a.length || ageOf(b) - ageOf(a));
  const report = {
    served: fitting(served.map(withoutZeros), SERVED_BYTES_MAX),
    called: fitting(called.map(withoutZeros), CALLED_BYTES_MAX),
    open: fitting(open.slice(0, limit), OPEN_BYTES_MAX),
  };
  const lacksSkills = report.served.length + report.called.length < served.length + called.length;
  return {
    ...report,
    ...(lacksSkills && { lacksSkills }),
    ...(report.open.length < open.length && { lacksCalls: true }),
  };
}

export function sumOfWaits(all: readonly Partial<WaitFigures>[]): WaitFigures {
  const sum = { waiting: 0, oldestWaitMs: 0, gaveUp: 0 };
  for (const { gaveUp = 0, oldestWaitMs = 0, waiting = 0 } of all) {
    sum.waiting += waiting;
    sum.oldestWaitMs = Math.max(sum.oldestWaitMs, oldestWaitMs);
    sum.gaveUp += gaveUp;
  }
  return sum;
}

function ageOf([, , waitedMs, , runningMs = 0]: OpenRow): number {
  return waitedMs + runningMs;
}

function withoutZeros<F extends Named>(figures: F): Partial<F> & Named {
  return Object.fromEntries(Object.entries(figures).filter(([, value]) => value)) as F;
}

/** Returns the first items whose JSON fits. */
function fitting<T>(items: readonly T[], bytesMax: number): T[] {
  let bytes = 0;
  const end = items.findIndex((item) => (bytes += textBytes(JSON.stringify(item)) + 1) > bytesMax);
  return items.slice(0, end < 0 ? undefined : end);
}

/** Together, they stay below the 64 kB of an answer. */
const SERVED_BYTES_MAX = 32_000;
const CALLED_BYTES_MAX = 8000;
const OPEN_BYTES_MAX = 20_000;
