/** Marks methods as jobs and singletons, and finds them in an application. */
import type { ModulesContainer } from '@nestjs/core';
import { badArgument, checkName, checkOptionNames } from '../../core/arguments.ts';
import { checkSurplus } from '../../membership/api/limit-arguments.ts';
import { checkTimeout, isObject } from '../../core/arguments.ts';
import { UsageError } from '../../core/index.ts';
import type { Lease } from '../../features/locks/api/lock-queue.ts';
import { LOCK_NAME_BYTES_MAX } from '../../features/locks/contract/limits.ts';
import { expectModule } from './missing-module.ts';
import { Schedule } from './schedule.ts';

/** Options for {@link ClusterJob}. */
export interface ClusterJobOptions {
  /**
   * Time zone of the cron expression, such as `Europe/Berlin`. Default: the process's time zone,
   * which must then be the same in all processes.
   */
  readonly timeZone?: string | undefined;
  /** How long to wait for a process to be chosen, in ms. Default: same as `cluster.runOnce`. */
  readonly timeoutMs?: number | undefined;
}

/** Argument passed to a method decorated with {@link ClusterJob}. */
export interface ScheduledRun {
  /** The scheduled time, even if the run starts late. */
  readonly due: Date;
  /** Aborted when the application shuts down. */
  readonly signal: AbortSignal;
}

export type JobMark = { type: 'job'; name: string; schedule: Schedule } & ClusterJobOptions;
type Mark = JobMark | { type: 'singleton'; name: string };
/** A marked method of one instance. */
export type Work<M = Mark> = M & { readonly run: (argument: ScheduledRun | Lease) => unknown };

export type NestModule = NonNullable<ReturnType<ModulesContainer['get']>>;

type DecoratorFor<Argument> = <Method extends (argument: Argument) => unknown>(
  target: object,
  key: string | symbol,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

/**
 * Runs a method on a cron schedule, in at most one process per scheduled run.
 *
 * @param name identifies the job across processes and releases; 1 to 128 bytes
 * @param cron five fields, or six with the seconds first
 * @throws UsageError BAD_OPTION
 */
export function ClusterJob(
  name: string,
  cron: string,
  options: ClusterJobOptions = {},
): DecoratorFor<ScheduledRun> {
  checkSurplus('ClusterJob', ['name', 'cron', 'options'], arguments);
  checkName('ClusterJob: name', name, LOCK_NAME_BYTES_MAX);
  const what = `ClusterJob ${JSON.stringify(name)}`;
  if (typeof cron !== 'string') throw badArgument(what, 'pass a name, then a cron expression');
  checkOptionNames(what, options, ['timeZone', 'timeoutMs']);
  const { timeZone, timeoutMs } = options;
  if (timeoutMs !== undefined) checkTimeout(what, timeoutMs);
  return marker({ type: 'job', name, schedule: new Schedule(what, cron, timeZone), timeoutMs });
}

/**
 * Runs a method in one process at a time. It must keep running until its lease's signal is aborted.
 *
 * @throws UsageError BAD_OPTION
 */
export function ClusterSingleton(name: string): DecoratorFor<Lease> {
  checkSurplus('ClusterSingleton', ['name'], arguments);
  checkName('ClusterSingleton: name', name, LOCK_NAME_BYTES_MAX);
  return marker({ type: 'singleton', name });
}

/**
 * Returns the marked methods of all providers and controllers.
 *
 * @throws UsageError BAD_OPTION or HANDLER_TAKEN
 */
export function findWork(modules: Iterable<NestModule>): Work[] {
  const found = new Map<string, Work & { instance: object; key: PropertyKey }>();
  const wrappers = [...modules].flatMap(({ providers, controllers }) => [
    ...providers.values(),
    ...controllers.values(),
  ]);
  for (const wrapper of wrappers) {
    const instance = wrapper.instance as Record<PropertyKey, Work['run']>;
    for (const { key, ...mark } of marksOf(instance)) {
      const label = labelOf(mark);
      if (wrapper.isTransient || !wrapper.isDependencyTreeStatic())
        throw badArgument(label, SCOPED);
      const other = found.get(label);
      // An alias of a provider has the same instance.
      if (other !== undefined && (other.instance !== instance || other.key !== key)) {
        const places = `${other.instance.constructor.name} and in ${instance.constructor.name}`;
        throw new UsageError('HANDLER_TAKEN', `${label} is defined in ${places}: ${TWICE}`);
      }
      // A module that is still loading has only a placeholder for the instance.
      const run: Work['run'] = (argument) => (wrapper.instance as typeof instance)[key]!(argument);
      found.set(label, { ...mark, instance, key, run });
    }
  }
  return [...found.values()];
}

export function labelOf({ type, name }: Mark): string {
  return `the ${type} ${JSON.stringify(name)}`;
}

function marker(mark: Mark): (target: object, key: PropertyKey, how?: PropertyDescriptor) => void {
  return (target, key, descriptor) => {
    if (!isObject(target) || typeof descriptor?.value !== 'function') {
      throw badArgument(labelOf(mark), 'put its decorator on an instance method');
    }
    const others = marks.get(target) ?? [];
    if (others.some((other) => labelOf(other) === labelOf(mark))) {
      throw new UsageError(
        'HANDLER_TAKEN',
        `${labelOf(mark)} is defined twice: choose another name`,
      );
    }
    if (others.length === 0) expectModule(target, labelOf(mark));
    marks.set(target, [...others, { ...mark, key }]);
  };
}

/** Inherited marks come first, so that a subclass can replace them. */
function marksOf(value: unknown): MethodMark[] {
  if (!isObject(value)) return [];
  return [...marksOf(Object.getPrototypeOf(value)), ...(marks.get(value) ?? [])];
}

type MethodMark = Mark & { key: PropertyKey };
/** By prototype and not by function, because other decorators may replace the function. */
const marks = new WeakMap<object, MethodMark[]>();
const SCOPED =
  'its class is transient or request-scoped: move it to a provider with the default scope';
const TWICE = 'give each its own name, and list a provider in only one module';
