/** Visits every reachable state of a model, breadth first, so that a counterexample is shortest. */

export type Step<State> = readonly [text: string, next: State];

export interface Model<State> {
  readonly starts: readonly Step<State>[];
  steps(state: State): Iterable<Step<State>>;
  /** Equal for states that behave alike, such as those that differ only in names. */
  keyOf(state: State): string;
  /** Says how the state breaks the invariant, if it does. */
  violationOf(state: State): string | undefined;
  /** Names what is notable about the state, so that a test can show that it was reached. */
  milestonesOf(state: State): Iterable<string>;
}

export interface Result {
  readonly states: number;
  readonly milestones: readonly string[];
  /** The start, each step, and the violation. Empty if the invariant holds. */
  readonly counterexample: readonly string[];
}

interface Trail {
  readonly text: string;
  readonly before: Trail | undefined;
}

export function explore<State>(model: Model<State>): Result {
  const seen = new Set<string>();
  const milestones = new Set<string>();
  const resultOf = (trail?: Trail): Result => ({
    states: seen.size,
    milestones: [...milestones].toSorted(),
    counterexample: textsOf(trail),
  });
  let level: { steps: () => Iterable<Step<State>>; trail?: Trail }[] = [
    { steps: () => model.starts },
  ];
  while (level.length > 0) {
    const nextLevel: typeof level = [];
    for (const { steps, trail: before } of level) {
      for (const [text, state] of steps()) {
        const key = model.keyOf(state);
        if (seen.has(key)) continue;
        seen.add(key);
        const trail = { text, before };
        const violation = model.violationOf(state);
        if (violation !== undefined) return resultOf({ text: violation, before: trail });
        for (const milestone of model.milestonesOf(state)) milestones.add(milestone);
        nextLevel.push({ steps: () => model.steps(state), trail });
      }
    }
    level = nextLevel;
  }
  return resultOf();
}

/** Returns the steps between the start and the violation. */
export function stepsOf({ counterexample }: Result): string[] {
  return counterexample.slice(1, -1);
}

/** Throws if two states share a key but not their future, because that would hide states. */
export function withCheckedKeys<State>(model: Model<State>): Model<State> {
  const futures = new Map<string, string>();
  return {
    ...model,
    keyOf(state) {
      const key = model.keyOf(state);
      const nextKeys = new Set(Array.from(model.steps(state), ([, next]) => model.keyOf(next)));
      const future = [model.violationOf(state) === undefined, ...[...nextKeys].toSorted()].join();
      if (futures.getOrInsert(key, future) === future) return key;
      throw new Error(`A different state has the key of ${JSON.stringify(state)}`);
    },
  };
}

function textsOf(trail: Trail | undefined): string[] {
  return trail === undefined ? [] : [...textsOf(trail.before), trail.text];
}
