/**
 * Notices when a `measure` or `done` that can't be reloaded remembers an earlier run. If a run
 * seems to start where the previous one ended, the function gets the previous run's first round
 * again, and must give the same answer. Otherwise it gets no extra calls, which it could notice.
 */
import type { GossipWorld } from './gossip-program.ts';

type RoundFunction<R = unknown> = (world: GossipWorld) => R;
/** The measures by name, or the result of `done` as 0 or 1. */
type Answer = Readonly<Record<string, number>>;

interface PreviousRun {
  readonly firstWorld: GossipWorld;
  readonly first: Answer;
  last: Answer;
}

const previousRuns = new WeakMap<RoundFunction, PreviousRun>();

/** Calls the function. In round 0, throws if it depends on an earlier run. */
export function callWatched<R>(call: RoundFunction<R>, world: GossipWorld): R {
  const previous = previousRuns.get(call);
  const result = call(world);
  const answer = answerOf(result);
  if (world.round > 0) {
    if (previous) previous.last = answer;
    return result;
  }
  previousRuns.set(call, { firstWorld: world, first: answer, last: answer });
  if (previous === undefined) return result;
  if (
    cachesValue(call) ||
    (continues(previous, answer) && answersDifferently(call, previous, world))
  )
    throw new Error('it keeps state from an earlier run: reset its variables in round 0');
  return result;
}

function answerOf(result: unknown): Answer {
  return typeof result === 'boolean' ? { done: Number(result) } : { ...(result as Answer) };
}

/** True if a value starts at or beyond the point that it reached in the previous run. */
function continues({ first, last }: PreviousRun, answer: Answer): boolean {
  return Object.entries(last).some(([key, end]) => {
    const direction = Math.sign(end - first[key]!);
    return direction !== 0 && direction * (answer[key]! - end) >= 0;
  });
}

function answersDifferently(
  call: RoundFunction,
  { first, firstWorld }: PreviousRun,
  world: GossipWorld,
): boolean {
  const again = answerOf(call(firstWorld));
  call(world); // A function that resets itself in round 0 returns to the current run.
  return JSON.stringify(again) !== JSON.stringify(first);
}

/**
 * A value that is computed only once, as in `target ??= …`, gives the same answer again, so only
 * the source shows it. A function that looks at the round is assumed to reset it.
 */
function cachesValue(call: RoundFunction): boolean {
  const source = String(call);
  if (/(?<!Math\.)\b(round|now)\b/.test(source)) return false;
  return LAZY_ASSIGNMENTS.flatMap((pattern) => [...source.matchAll(pattern)]).some(
    ([, name]) => !new RegExp(`\\b(let|var)\\s[^;\\n]*\\b${name}\\b`).test(source),
  );
}

const LAZY_ASSIGNMENTS = [
  // `x ??= …` or `x ||= …`
  /(?<![.\w])(\w+)\s*(?:\?\?|\|\|)=/g,
  // `if (!x) x = …` or `if (x === undefined) x = …`
  /if\s*\(!?(\w+)(?:\s*===?\s*(?:undefined|null))?\)[\s{]*\1\s*=[^=]/g,
];
