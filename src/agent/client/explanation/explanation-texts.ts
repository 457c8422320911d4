import type { ProbePath } from '../../../membership/events.ts';

/** Sentences about a suspicion in one language. Times and durations are texts. */
export interface ExplanationTexts {
  readonly nameList: (names: readonly string[]) => string;
  readonly duration: (ms: number) => string;
  /** Time of an event, in ms since 1970. */
  readonly time: (at: number) => string;
  readonly neverSuspected: (name: string, since: string | undefined) => string;
  readonly unsound: (name: string) => string;
  readonly unrecorded: (name: string) => string;
  readonly departed: (time: string, name: string, how: 'left' | 'evicted') => string;
  readonly own: OwnSuspicionTexts;
  readonly outcome: OutcomeTexts;
  readonly probe: ProbeTexts;
  readonly conclusion: ConclusionTexts;
  readonly sign: SignTexts;
}

/** Sentences for the agent's own node. */
interface OwnSuspicionTexts {
  readonly reported: (time: string, by: string, status: string, health: number) => string;
  readonly portClosed: string;
  readonly slow: string;
  readonly repeated: (count: number) => string;
}

/** How a suspicion began and ended. */
interface OutcomeTexts {
  readonly open: (start: SuspicionStart) => string;
  readonly refuted: (start: SuspicionStart, after: string) => string;
  /** `rejoined` is missing if the member has not returned. */
  readonly failed: (
    start: SuspicionStart,
    after: string,
    isOwn: boolean,
    rejoined: { readonly after: string | undefined; readonly isRestarted: boolean } | undefined,
  ) => string;
  readonly rejoined: (start: SuspicionStart, after: string) => string;
  readonly departed: (start: SuspicionStart, after: string, how: 'left' | 'evicted') => string;
}

export interface SuspicionStart {
  readonly time: string;
  readonly name: string;
  /** Names of the accusers. */
  readonly by: string;
}

/** Results of probes, by path. */
interface ProbeTexts {
  readonly accusers: Readonly<Record<'refused' | 'gone' | 'silence', (names: string) => string>>;
  readonly ping: (tookMs: number, rttMs: number | undefined, stream: ProbePath['stream']) => string;
  readonly noHelper: string;
  readonly helpers: (results: readonly string[]) => string;
  readonly helper: Readonly<
    Record<'refused' | 'gone' | 'silence' | 'none', (names: string) => string>
  >;
  readonly separator: string;
  readonly end: string;
}

/** Probable causes, and what to check. */
interface ConclusionTexts {
  readonly restarted: string;
  readonly portClosed: (address: string) => string;
  readonly aliveButCutOff: string;
  readonly aliveButSlow: (after: string) => string;
  readonly returnedAfterCut: (after: string) => string;
  readonly returned: (after: string) => string;
  readonly noListener: (address: string) => string;
  readonly otherKey: (address: string) => string;
  readonly expired: Readonly<Record<'certificate' | 'until', (time: string) => string>>;
  readonly hangs: (name: string, answered: string) => string;
  readonly noHelperReplied: string;
}

/** Signs that the member had no problem of its own, and earlier suspicions. */
interface SignTexts {
  readonly manySuspects: (suspects: number, members: number) => string;
  readonly slowHere: (health: number) => string;
  readonly oneAccuser: (by: string) => string;
  readonly repeated: (name: string, count: number, by: string | undefined) => string;
}
