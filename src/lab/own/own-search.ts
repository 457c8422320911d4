/** Searches a user's protocol for bugs, one seed at a time. The CLI and `search()` share it. */
import { SearchCoverage } from '../verify/search/search-coverage.ts';
import type { ShrinkOptions, Shrunk } from '../verify/search/shrink.ts';
import { DEFAULT_FAULTS, FAULT_NAMES, type FaultName } from './fault-episodes.ts';
import type { CheckName, OwnDesign } from './own-design.ts';
import { FileError } from './own-file.ts';
import { recordFinding, type OwnRecording } from './own-recording.ts';
import { shrinkOwn } from './own-shrink.ts';
import { examine } from './problems.ts';
import { searchedScenario, type SearchedScenario } from './searched-scenario.ts';

export interface OwnSearchOptions extends Pick<SearchedScenario, 'build' | 'nodes' | 'settleMs'> {
  /** Overrides those of the file. */
  readonly faults?: readonly FaultName[] | undefined;
  /** Treats warnings as violations. */
  readonly strict?: boolean | undefined;
}

/** The smallest run that shows a bug. */
export interface Finding extends Shrunk {
  readonly isWarning: boolean;
  readonly recording: OwnRecording;
}

export const SEARCH_DEFAULTS = { seeds: 200, settleMs: 120_000 };
/** One seed in so many gets an extra run with a cut link, and later also with stale gossip. */
const LINK_EVERY = 5;

export class OwnSearch {
  readonly coverage = new SearchCoverage();
  readonly #design: OwnDesign;
  readonly #options: OwnSearchOptions;
  readonly #faults: readonly FaultName[] | undefined;
  readonly #injected = new Set<FaultName>();
  /** Each kind of warning is reported once. */
  readonly #warned = new Set<string>();

  /** @throws FileError if there is nothing to check */
  constructor(design: OwnDesign, options: OwnSearchOptions) {
    this.#design = design;
    this.#options = options;
    this.#faults = options.faults ?? design.faults;
    if (this.checked.length > 0) return;
    const remedy = 'return state() and export check(world), or return members() or values()';
    throw new FileError(design.name, `there is nothing to check: ${remedy}`);
  }

  get checked(): CheckName[] {
    return this.#design.finalChecks;
  }

  /** The faults that at least one run has had so far. */
  get injected(): FaultName[] {
    return FAULT_NAMES.filter((name) => this.#injected.has(name));
  }

  get omitted(): FaultName[] {
    return FAULT_NAMES.filter((name) => !this.#injected.has(name));
  }

  /** Returns what is new in this seed. Only the last finding can be a violation. */
  run(seed: number, shrinking: ShrinkOptions = {}): Finding[] {
    const options = { ...this.#options, seed, faults: this.#faults ?? DEFAULT_FAULTS };
    const found = this.#examine(options, shrinking);
    const cutsLink = seed % LINK_EVERY === 0 && (this.#faults?.includes('link') ?? true);
    if (!cutsLink || found.some(({ isWarning }) => !isWarning)) return found;
    return [...found, ...this.#examine({ ...options, only: 'link' }, shrinking)];
  }

  #examine(options: SearchedScenario, shrinking: ShrinkOptions): Finding[] {
    const [design, { strict }] = [this.#design, this.#options];
    const { injected, scenario } = searchedScenario(design, options);
    if (options.only && injected.length === 0) return [];
    const { outcome, problems } = examine(design, scenario);
    for (const name of injected) this.#injected.add(name);
    this.coverage.add({ scenario, outcome });
    const isExtra = options.only !== undefined && this.#faults === undefined;
    return problems.slice(0, strict ? 1 : undefined).flatMap((problem) => {
      const isWarning = !strict && (isExtra || problem.warning !== undefined);
      if (isWarning && this.#warned.has(problem.kind)) return [];
      this.#warned.add(problem.kind);
      design.checkRepeats(scenario, outcome, { check: true });
      const shrunk = shrinkOwn(design, scenario, problem, shrinking);
      const whole = recordFinding(design, shrunk.scenario);
      const warnings = whole.warnings.filter(({ type }) => type === problem.warning);
      return { ...shrunk, isWarning, recording: { ...whole, warnings } };
    });
  }
}
