import type { Accusation, ProbeFailure } from '../../membership/members/accusation.ts';
import type { ProbePath } from '../../membership/events.ts';

/** Texts of the demo in one language. */
export interface DemoTexts {
  readonly duration: (ms: number) => string;
  readonly title: (nodes: number) => string;
  /** Title above the names of the rows. */
  readonly rowLabel: string;
  readonly sent: string;
  readonly process: string;
  readonly legend: Readonly<Record<'alive' | 'suspect' | 'dead' | 'unknown', string>>;
  readonly history: string;
  readonly dashboard: (url: string) => string;
  readonly more: (rows: number) => string;
  readonly gone: string;
  readonly starting: string;
  readonly headline: HeadlineTexts;
  readonly next: NextStepTexts;
  readonly event: EventTexts;
  readonly summary: SummaryTexts;
}

interface HeadlineTexts {
  readonly starting: (nodes: number) => string;
  readonly joining: (know: number, nodes: number) => string;
  readonly converged: (after: string) => string;
  readonly idle: string;
  readonly killed: (name: string, ago: string) => string;
  readonly suspected: (name: string, by: number, of: number) => string;
  readonly spreading: (name: string, by: number, of: number) => string;
  readonly dead: (name: string, after: string) => string;
  readonly restarting: (name: string) => string;
  readonly rejoined: (name: string, after: string) => string;
  readonly split: (by: number, of: number) => string;
  readonly separated: (ours: readonly string[], theirs: readonly string[]) => string;
  readonly healing: (know: number, nodes: number) => string;
  readonly reunited: (after: string) => string;
}

interface NextStepTexts {
  readonly joining: string;
  readonly kill: (name: string, seconds: number) => string;
  readonly killed: string;
  readonly suspected: (name: string) => string;
  readonly spreading: string;
  readonly dead: (name: string, seconds: number) => string;
  readonly restarting: string;
  readonly split: (seconds: number) => string;
  readonly halves: string;
  readonly heal: (seconds: number) => string;
  readonly healing: string;
  /** After the last step. */
  readonly yours: string;
}

export interface EventTexts {
  readonly up: (name: string, pid: number) => string;
  readonly allUp: (nodes: number, after: string) => string;
  readonly converged: (after: string) => string;
  readonly killed: (name: string) => string;
  readonly ended: (name: string) => string;
  readonly suspected: (accuser: string, name: string, path: ProbePath) => string;
  readonly declaredDead: (by: string, name: string, accusers: readonly Accusation[]) => string;
  readonly deathKnown: (name: string, others: number, after: string) => string;
  readonly restarted: (name: string) => string;
  readonly rejoined: (name: string, after: string) => string;
  readonly refuted: (name: string) => string;
  readonly cut: (ours: readonly string[], theirs: readonly string[]) => string;
  readonly separated: (after: string) => string;
  readonly healed: string;
  readonly reunited: (after: string) => string;
}

interface SummaryTexts {
  readonly converged: (nodes: number, after: string) => string;
  readonly suspected: (after: string) => string;
  readonly detected: (after: string) => string;
  readonly rejoined: (after: string) => string;
  readonly halves: (after: string) => string;
  readonly healed: (after: string) => string;
  readonly loss: (percent: number) => string;
  readonly falseSuspicions: (count: number) => string;
  readonly cost: (bytesPerSecond: number) => string;
  readonly failed: (step: string, seconds: number) => string;
}

/** Members by the result of their probe, most conclusive first. Undefined: no result yet. */
export type ResultGroups = readonly (readonly [
  result: ProbeFailure | undefined,
  names: readonly string[],
])[];

export function groupByResult(
  all: readonly { readonly by: string; readonly met: ProbeFailure | undefined }[],
): ResultGroups {
  const kinds = ['gone', 'refused', 'silence', undefined] as const;
  return kinds
    .map((kind) => [kind, all.filter(({ met }) => met === kind).map(({ by }) => by)] as const)
    .filter(([, names]) => names.length > 0);
}

/** Groups the results of the accuser's own TCP probe and of its indirect pings. */
export function probeResultGroups(accuser: string, { stream, helpers }: ProbePath): ResultGroups {
  const own = stream === 'untried' || stream === 'open' ? [] : [{ by: accuser, met: stream }];
  return groupByResult([...own, ...helpers.map(({ name, met }) => ({ by: name, met }))]);
}

/** Lists up to four names, otherwise the first and the last. */
export function side(names: readonly string[], separator = ', '): string {
  return names.length > SIDE_NAMES_MAX ? `${names[0]} … ${names.at(-1)}` : names.join(separator);
}

const SIDE_NAMES_MAX = 4;
