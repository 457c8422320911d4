/** State of the page: what runs, which moment is shown, and what people chose. */
import { batch, computed, effect, signal } from '@preact/signals';
import { askedClicks, clicksFor } from '../../src/lab/playground/chosen-clicks.ts';
import { changeGiven, completeSettings, givenIn } from '../../src/lab/playground/settings.ts';
import type {
  GivenSettings,
  PlaygroundSettings,
  Question,
} from '../../src/lab/playground/settings.ts';
import { isCrash, type Action, type Click } from '../../src/lab/playground/clicks.ts';
import type { LinkedRun } from '../../src/lab/playground/link.ts';
import type { PresetName } from '../../src/lab/playground/presets.ts';
import { Player } from './player.ts';
import { RunSession } from './run-session.ts';
import type { RunProgress } from './worker-messages.ts';

/** Second system, under the same conditions. */
export const rival = signal<PresetName | undefined>(undefined);
const given = signal<GivenSettings>({});
const chosenClicks = signal<readonly Click[] | undefined>(undefined);
export const settings = computed(() => completeSettings(given.value, rival.value));
/** What happens to the cluster. */
export const clicks = computed(() => clicksFor(settings.value, chosenClicks.value, rival.value));
/** True if the run has other faults than those that the question asks about. */
export const hasOwnFaults = computed(
  () => !isEqual(clicks.value, askedClicks(settings.value, rival.value)),
);
export const selected = signal<number | undefined>(undefined);
export const player = new Player();

/** News is faster than people can follow, and detecting a failure takes long. */
const SPEED_AT_START = { news: 0.5, members: 1 } as const;

const session = new RunSession();
const rivalSession = signal<RunSession | undefined>(undefined);

export interface ShownRun {
  readonly settings: PlaygroundSettings;
  readonly session: RunSession;
}

/** One run, or two beside each other. */
export const shownRuns = computed((): readonly ShownRun[] => {
  const first = { settings: settings.value, session };
  const [preset, second] = [rival.value, rivalSession.value];
  if (preset === undefined || second === undefined) return [first];
  return [first, { settings: rivalSettings(preset), session: second }];
});

/** Changes what runs, and plays it from the start. Actions of people stay if they fit. */
export function change(changes: GivenSettings, newRival = rival.value): void {
  const before = settings.value.question;
  batch(() => {
    given.value = changeGiven(given.value, changes);
    rival.value = newRival;
    if (settings.value.question !== before) chosenClicks.value = undefined;
  });
  playFromStart(before);
}

/** Shows another run from its start. */
export function openRun(run: Pick<LinkedRun, 'settings' | 'clicks' | 'rival'>): void {
  const before = settings.value.question;
  const isAsked = isEqual(run.clicks, askedClicks(run.settings, run.rival));
  batch(() => {
    given.value = givenIn(run.settings);
    rival.value = run.rival;
    chosenClicks.value = isAsked ? undefined : run.clicks;
  });
  playFromStart(before);
}

function playFromStart(lastQuestion: Question): void {
  const { question } = settings.value;
  if (question !== lastQuestion) player.speed.value = SPEED_AT_START[question];
  selected.value = undefined;
  player.open();
}

function isEqual(a: readonly Click[], b: readonly Click[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

export function removeClick(click: Click): void {
  chosenClicks.value = clicks.value.filter((other) => other !== click);
  player.restart();
}

/** Does something to the cluster at the shown moment. */
export function act(action: Action): void {
  chosenClicks.value = [...clicks.value, { ...action, atMs: timeOfAction() }];
  player.play();
}

/** Close to the end of what is computed, a run continues. Otherwise it starts again. */
function timeOfAction(): number {
  const shownMs = Math.floor(player.ms.value);
  const computed = shownRuns.value.map(({ session }) => session.progress.value.computedMs);
  const computedMs = Math.ceil(Math.max(...computed));
  return (computedMs - shownMs < 2 * player.aheadMs ? computedMs : shownMs) + 1;
}

/** Returns the nodes that are cut off from the others at the shown moment. */
export function nodesCutOff(): readonly number[] {
  const [cut] = clicks.value
    .filter(({ atMs, type }) => atMs <= player.ms.value && /^(partition|heal)$/.test(type))
    .toSorted((a, b) => b.atMs - a.atMs);
  return cut?.type === 'partition' ? cut.nodes : [];
}

/** Time from the start or the last crash until all knew; undefined before the shown moment. */
export function secondsUntilKnown({ session, settings }: ShownRun): string | undefined {
  const { allKnowSinceMs = Infinity } = session.progress.value;
  if (allKnowSinceMs > player.ms.value) return undefined;
  const crashes = clicks.value.filter((click) => isCrash(click) && click.atMs <= allKnowSinceMs);
  const startMs =
    settings.question === 'news' ? 0 : Math.max(0, ...crashes.map(({ atMs }) => atMs));
  return ((allKnowSinceMs - startMs) / 1000).toFixed(1);
}

/** Begins to compute and show runs. */
export function startPlayground(): void {
  effect(() => {
    const isCompared = rival.value !== undefined;
    if (!isCompared) rivalSession.peek()?.close();
    rivalSession.value = isCompared ? (rivalSession.peek() ?? new RunSession()) : undefined;
  });
  effect(() => {
    for (const run of shownRuns.value) run.session.open(run.settings, clicks.value);
  });
  effect(() => {
    const progress = shownRuns.value.map((run) => run.session.progress.value);
    player.endMs.value = Math.max(...progress.map(({ endMs }) => endMs));
    player.computedMs.value = Math.min(...progress.map(computedPart));
    player.hasEnded.value = progress.every(({ hasEnded }) => hasEnded);
    const { aheadMs, messagesMs, ms } = player;
    for (const { session: one } of shownRuns.value) one.show({ ms: ms.value, aheadMs, messagesMs });
  });
}

/** A run that has ended does not hold back a longer one. */
function computedPart({ computedMs, hasEnded }: RunProgress): number {
  return hasEnded ? Infinity : computedMs;
}

/** The other system with its own pace, and otherwise equal conditions. */
function rivalSettings(preset: PresetName): PlaygroundSettings {
  return completeSettings(changeGiven(settings.value, { preset }));
}
