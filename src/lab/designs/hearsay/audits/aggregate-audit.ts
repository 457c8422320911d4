/**
 * Checks the guarantees of `everywhere`, with its own code. At any time, `get`, the changes of
 * `watch` and `aggregate` show the values of exactly those members that the node lists as live.
 * At rest, each node has the values of all running programs, and all get the same sum to the bit.
 */
import { EventStream } from '../../../../features/kit/event-stream.ts';
import type { EverywhereChange, MemberValue } from '../../../../features/state/api/everywhere.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';
import type { AuditedEvent } from './call-commands.ts';
import { Programs, type Program } from './programs.ts';

interface Watch {
  readonly stream: EventStream<EverywhereChange>;
  /** The result of all changes so far, by member. */
  readonly values: Map<string, MemberValue<unknown>>;
}

class AggregateAudit implements Checker {
  readonly name = 'aggregates';
  readonly #programs: Programs;
  readonly #watchesByKey = new Map<string, WeakMap<Program, Watch>>();

  constructor(simulation: HearsaySimulation) {
    this.#programs = new Programs(simulation);
    simulation.on((host, event: AuditedEvent) => {
      if (event.type !== 'gauge-set') return;
      this.#programs.use(host);
      if (!this.#watchesByKey.has(event.key)) this.#watchesByKey.set(event.key, new WeakMap());
    });
  }

  observe(run: Observed, report: Report): void {
    for (const [key, watches] of this.#watchesByKey) {
      for (const program of this.#programs.running) {
        const watch = watches.get(program) ?? {
          stream: program.everywhere.watch(key, { present: true }),
          values: new Map(),
        };
        watches.set(program, watch);
        const held = program.heldValues(key);
        const problem =
          difference('get', program.everywhere.get(key), held) ??
          watchProblem(watch, key, held) ??
          aggregateProblem(program, key, held);
        if (problem !== undefined) report(program.host.name, `${key}: ${problem}`);
      }
      for (const programs of this.#programs.atRest(run)) checkAgreement(programs, key, report);
    }
  }
}

/** Subscribes to a run. */
export function auditAggregates(simulation: HearsaySimulation): Checker {
  return new AggregateAudit(simulation);
}

type Values = readonly MemberValue<unknown>[];

function watchProblem({ stream, values }: Watch, key: string, held: Values): string | undefined {
  for (const change of EventStream.takeUnread(stream)) {
    if (change.type === 'overflow') return 'its watch stream dropped changes';
    if (change.key !== key) continue;
    const { name } = change.member;
    if (change.before !== values.get(name)?.value)
      return `its watch stream skipped a value from ${name}`;
    if (change.value === undefined) values.delete(name);
    else values.set(name, change);
  }
  return difference('watch()', [...values.values()], held);
}

function aggregateProblem({ everywhere }: Program, key: string, held: Values): string | undefined {
  const numbers = held.map(({ value }) => value).filter((value) => typeof value === 'number');
  const total = numbers.reduce((a, b) => a + b, 0);
  const errorMax = numbers.reduce((a, b) => a + Math.abs(b), 0) * numbers.length * Number.EPSILON;
  const aggregate = everywhere.aggregate(key);
  const { count, skipped, sum, mean, min = Infinity, max = -Infinity } = aggregate;
  const isRight =
    count === numbers.length &&
    skipped === held.length - count &&
    Math.abs(sum - total) <= errorMax &&
    mean === (count === 0 ? undefined : sum / count) &&
    min === Math.min(...numbers) &&
    max === Math.max(...numbers);
  return isRight ? undefined : `${textOf(held)} was aggregated as ${JSON.stringify(aggregate)}`;
}

function checkAgreement(programs: readonly Program[], key: string, report: Report): void {
  const written = programs.flatMap((program) =>
    program.heldValues(key).filter(({ member }) => member.nodeId === program.instance),
  );
  const sum = programs[0]?.everywhere.sum(key);
  for (const { everywhere, host } of programs) {
    const problem = difference('get() in a settled cluster', everywhere.get(key), written);
    if (problem !== undefined) report(host.name, `${key}: ${problem}`);
    else if (everywhere.sum(key) !== sum) report(host.name, `${key}: sums differ between nodes`);
  }
}

function difference(what: string, given: Values, expected: Values): string | undefined {
  const [is, should] = [textOf(given), textOf(expected)];
  return is === should ? undefined : `${what} returned ${is} instead of ${should}`;
}

function textOf(values: Values): string {
  const texts = values.map(({ member, value }) => `${member.name}=${JSON.stringify(value)}`);
  return `[${texts.sort().join(', ')}]`;
}
