/** The calls to served skills, as the members have reported them. */
import type { Shortage, SlotFigures } from '../../../features/services/calls/report.ts';
import type { WaitFigures } from '../../../features/services/calls/report.ts';

/** Figures for each skill that is served or waited for. */
export interface SkillReport {
  /** Sorted by name. */
  readonly skills: readonly SkillCalls[];
  /** The members whose calls are missing from the figures, by cause. */
  readonly unanswered: readonly Unanswered[];
  /** Time since the members were asked, in ms. */
  readonly ageMs: number;
}

/** Members that haven't reported all their calls. */
export interface Unanswered {
  /**
   * - `no-answer`: they didn't answer in time.
   * - `partial`: they have more skills than fit in an answer.
   * - `not-asked`: the daemon isn't running, or has too many open queries.
   */
  readonly why: 'no-answer' | 'partial' | 'not-asked';
  readonly count: number;
  /** The cluster's status has up to three, and the other reports have all. */
  readonly names: readonly string[];
}

/** The figures, and the open calls behind them. */
export interface CallReport extends SkillReport {
  /** Those that have started come first, and then the oldest. */
  readonly calls: readonly OpenCall[];
  /** True if a member had more calls than it may list. The figures include them. */
  readonly hasMore: boolean;
}

/** The figures of one skill, over all callers and instances that answered. */
export interface SkillCalls extends Omit<WaitFigures, 'shortage'> {
  readonly name: string;
  /** Sorted by member. */
  readonly instances: readonly SkillInstance[];
  /** The members that offer it without a server, but haven't reported its figures. */
  readonly unreported: readonly string[];
  /** What needs attention. */
  readonly troubles: readonly SkillTrouble[];
}

/** The figures of one instance of a skill. */
export interface SkillInstance extends SlotFigures {
  readonly member: string;
}

/** A call that is waiting or running. */
export interface OpenCall {
  readonly skill: string;
  /** A `cancelled` or `hung` call has ended for its caller, but its handler still holds a slot. */
  readonly state: 'waiting' | 'running' | 'cancelled' | 'hung';
  readonly caller: string;
  /** Null while it waits for any instance. */
  readonly instance: string | null;
  /** How long it has waited for a slot, in ms; null if only the instance has reported it. */
  readonly waitedMs: number | null;
  /** How long it has been running, in ms; null while it waits. */
  readonly runningMs: number | null;
}

/** Something wrong with a skill. Its `level` is `failing` if no call may get through. */
export type SkillTrouble = { readonly level: 'warning' | 'failing' } & (
  | {
      /** Handlers hold their slots after a timeout. */
      readonly type: 'hung';
      readonly hung: number;
      /** Slots of all instances. */
      readonly slots: number;
      /** The instance with the most hung handlers, and the number of others with some. */
      readonly member: string;
      readonly others: number;
    }
  | ({
      /** Instances are resting or failing. The figures are those of the one that failed last. */
      readonly type: 'failing';
      readonly others: number;
    } & Pick<SkillInstance, 'member' | 'recent' | 'failed' | 'lastError'>)
  | (WaitFigures & {
      /** No instance can take the calls. */
      readonly type: 'no-instance';
      readonly shortage: Shortage;
      /** A skill whose name the caller may have meant. */
      readonly similar?: string;
    })
  | (Omit<WaitFigures, 'shortage'> & {
      /** Calls have given up waiting for a slot, or have been waiting for 30 s. */
      readonly type: 'backlog';
      readonly running: number;
      readonly slots: number;
      /** True if every slot is taken, and nothing else explains the wait. */
      readonly lacksSlots: boolean;
      /** The skill for which the handlers of some instances are waiting. */
      readonly waitsFor?: string;
    })
);

/** The most serious thing to say about an instance. */
export function conditionOf(
  instance: SlotFigures,
): 'hung' | 'resting' | 'failing' | 'busy' | 'healthy' {
  if (instance.hung > 0) return 'hung';
  if (instance.isResting) return 'resting';
  if (instance.isFailing) return 'failing';
  return instance.running >= instance.slots ? 'busy' : 'healthy';
}

export function totalOf(
  instances: readonly SlotFigures[],
  field: 'slots' | 'running' | 'hung' | 'recent' | 'failed' | 'cancelled',
): number {
  return instances.reduce((sum, instance) => sum + instance[field], 0);
}
