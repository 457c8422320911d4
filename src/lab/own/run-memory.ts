/**
 * Notices when a `measure` or `done` that can't be reloaded remembers an earlier run. Before each
 * new run, it gets the first round of its previous run again, and must give the same answer.
 */
import type { GossipWorld } from './gossip-program.ts';

type RoundFunction<R = unknown> = (world: GossipWorld) => R;

interface PreviousRun {
  readonly first: GossipWorld;
  /** The result for `first`, as JSON. */
  readonly answer: string;
  last: GossipWorld;
}

const previousRuns = new WeakMap<RoundFunction, PreviousRun>();

/** Calls the function. In round 0, first calls `onMemory` if it depends on an earlier run. */
export function callWatched<R>(
  call: RoundFunction<R>,
  world: GossipWorld,
  onMemory: (problem: string) => void,
): R {
  const previous = previousRuns.get(call);
  if (previous && world.round === 0 && (cachesValue(call) || answersDifferently(call, previous)))
    onMemory('it remembers an earlier run: reset its variables in round 0');
  const result = call(world);
  if (world.round === 0)
    previousRuns.set(call, { first: world, answer: JSON.stringify(result), last: world });
  else if (previous) previous.last = world;
  return result;
}

function answersDifferently(call: RoundFunction, { answer, first, last }: PreviousRun): boolean {
  // The last round puts a variable such as "the previous states" back to what it was.
  const [again] = [first, last].map((world) => {
    try {
      return JSON.stringify(call(world));
    } catch {
      return undefined;
    }
  });
  return again !== answer;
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
