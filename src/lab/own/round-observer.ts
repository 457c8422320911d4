/** Calls a file's `measure`, `check` and `done` once per round, and validates what they do. */
import type { GossipDone, GossipWorld } from './gossip-program.ts';
import { kindOf } from './json-text.ts';
import { ResultError, thrownText, type OwnFile } from './own-file.ts';
import { callWatched } from './run-memory.ts';

/** The result of `measure`, with its round. */
export type RoundMeasures = Readonly<Record<string, number>> & { readonly round: number };

export interface FailedCheck {
  readonly round: number;
  readonly atMs: number;
  /** The line that threw. */
  readonly place: string;
  readonly text: string;
  readonly states: GossipWorld['states'];
  /** The states one round earlier. */
  readonly statesBefore: GossipWorld['states'];
}

/** Each measure gets a column and a chart. */
const MEASURES_MAX = 50;
/** The other columns of results. */
const RESERVED = ['round', 'run', 'seed', 'traceHash', 'violations'];
/** V8's errors for changes to a frozen object. */
const MUTATION = /read only property|not extensible|Cannot (delete|redefine) property/;

export class RoundObserver {
  readonly measures: RoundMeasures[] = [];
  /** The first one. `check` is not called after it. */
  failedCheck: FailedCheck | undefined;
  readonly #file: OwnFile;
  #statesBefore: GossipWorld['states'] = {};

  constructor(file: OwnFile) {
    this.#file = file;
  }

  /** @throws FileError */
  measure(world: GossipWorld): void {
    const { round } = world;
    const result = this.#call('measure()', this.#file.measure!, world, (returned) =>
      problemIn(returned, round, this.measures[0]),
    );
    this.measures.push({ round, ...result });
  }

  /** @throws FileError */
  isDone(world: GossipWorld): boolean {
    return this.#call('done()', this.#file.done as GossipDone, world, (returned) => {
      if (typeof returned === 'boolean') return undefined;
      const kind = kindOf(returned).toLowerCase();
      if (kind === 'promise') return 'it returned a promise: do not use async';
      return `it returned a value of type ${kind}: return true or false`;
    });
  }

  /** @throws FileError if the check itself is broken */
  check(world: GossipWorld): void {
    if (this.failedCheck !== undefined) return;
    const { isFinal, now, round, states } = world;
    const [check, statesBefore] = [this.#file.check!, this.#statesBefore];
    this.#statesBefore = states;
    this.#file.guard({ name: 'check()', now, round }, () => {
      let result: unknown;
      try {
        result = check(world);
      } catch (thrown) {
        if (asMutation(thrown)) throw thrown;
        const [place, text] = [this.#file.placeOf(thrown), thrownText(thrown)];
        this.failedCheck = { round, atMs: now, place, text, states, statesBefore };
      }
      // Earlier rounds return false in `world.isFinal && assert(…)`.
      if ((isFinal && result === false) || /^(Promise|Error|String)$/.test(kindOf(result))) {
        const advice =
          kindOf(result) === 'Promise'
            ? 'do not use async'
            : 'throw an error to report a violation';
        throw new ResultError(`it returned ${String(result)}: ${advice}`, check);
      }
    });
  }

  #call<R>(
    name: string,
    call: (world: GossipWorld) => R,
    world: GossipWorld,
    problemOf: (result: R) => string | undefined,
  ): R {
    const { now, round } = world;
    let result!: R;
    this.#file.guard({ name, now, round }, () => {
      try {
        result = this.#file.isReused ? callWatched(call, world) : call(world);
      } catch (thrown) {
        throw asMutation(thrown) ?? thrown;
      }
      const problem = problemOf(result);
      if (problem !== undefined) throw new ResultError(problem, call);
    });
    return result;
  }
}

/** Rewords the error in place, because its stack has the line. */
function asMutation(thrown: unknown): Error | undefined {
  if (!(thrown instanceof TypeError) || !MUTATION.test(thrown.message)) return undefined;
  const message =
    'it modifies its input, which is read-only: copy it first, as in [...list].sort()';
  return Object.assign(thrown, { name: 'Error', message });
}

function problemIn(result: object, round: number, first?: RoundMeasures): string | undefined {
  if (kindOf(result) !== 'Object')
    return `it must return an object such as { spread: 0.5 }, not ${kindOf(result)}`;
  const entries = Object.entries(result).filter(([key, one]) => key !== 'round' || one !== round);
  if (entries.length === 0 || entries.length > MEASURES_MAX)
    return `it returned ${entries.length} measures: return 1 to ${MEASURES_MAX}`;
  for (const [key, value] of entries) {
    if (RESERVED.includes(key) || key in {}) return `the name "${key}" is reserved: rename it`;
    const shown = typeof value === 'number' ? value : `of type ${kindOf(value).toLowerCase()}`;
    if (!Number.isFinite(value)) return `"${key}" is ${shown}: return finite numbers`;
  }
  if (first === undefined) return undefined;
  const keys = Object.keys({ ...first, ...result });
  const changed = keys.find((key) => key !== 'round' && key in first !== key in result);
  if (changed === undefined) return undefined;
  const how = changed in first ? 'missing' : 'new';
  return `"${changed}" is ${how}: return the same keys every round`;
}
