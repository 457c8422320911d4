/** State of the page: what runs, which moment is shown, and what people chose. */
import { batch, computed, effect, signal } from '@preact/signals';
import {
  askedClicks,
  clicksFor,
  openingMs,
  skippedClicks,
  type ChosenClicks,
} from '../../src/lab/playground/chosen-clicks.ts';
import {
  changeGiven,
  completeSettings,
  givenIn,
  isCloseUp,
} from '../../src/lab/playground/settings.ts';
import type { GivenSettings, PlaygroundSettings } from '../../src/lab/playground/settings.ts';
import { isCrash, type Action, type Click } from '../../src/lab/playground/clicks.ts';
import type { LinkedRun } from '../../src/lab/playground/link.ts';
import { flightMsMax } from '../../src/lab/playground/packet-log.ts';
import {
  rivalPreset,
  rivalSettings,
  rivalsOf,
  type Rival,
} from '../../src/lab/playground/rival.ts';
import { Player, type Speed } from './player.ts';
import { RunSession } from './run-session.ts';
import type { RunProgress } from './worker-messages.ts';

const chosenRival = signal<Rival | undefined>(undefined);
const given = signal<GivenSettings>({});
const chosenClicks = signal<ChosenClicks | undefined>(undefined);
export const settings = computed(() =>
  completeSettings(given.value, rivalPreset(chosenRival.value)),
);
/** Second system, mode or spread, under the same conditions. */
export const rival = computed(() =>
  rivalsOf(settings.value).find((one) => one === chosenRival.value),
);
/** What happens to the cluster. */
export const clicks = computed(() => clicksFor(settings.value, chosenClicks.value, rival.value));
/** What people chose for nodes that the cluster now lacks. It returns if the cluster grows. */
export const skipped = computed(() =>
  chosenClicks.value ? skippedClicks(chosenClicks.value, settings.value.nodes) : [],
);
/** True if the run has other faults than those that the question asks about. */
export const hasOwnFaults = computed(
  () => !isEqual(clicks.value, askedClicks(settings.value, rival.value)),
);
/** True if the run says what each node learns. */
export const hasLog = computed(
  () => settings.value.question === 'members' || isCloseUp(settings.value),
);
export const selected = signal<number | undefined>(undefined);
/** The node whose member list is shown. */
export const viewer = computed(() => selected.value ?? 0);
export const player = new Player(computed(() => openingMs(settings.value, clicks.value)));
/** Number of downloads that wait for the end of the runs. */
const waitingForEnd = signal(0);
export const isFinishing = computed(() => waitingForEnd.value > 0);

/** News is faster than people can follow, and detecting a failure takes long. */
const SPEED_AT_START = { news: 0.5, members: 1 } as const;

/** Always the same array, so that nothing is drawn again while time passes. */
const NO_NODES: readonly number[] = [];

const session = new RunSession();
const rivalSession = signal<RunSession | undefined>(undefined);

export interface ShownRun {
  readonly settings: PlaygroundSettings;
  readonly session: RunSession;
}

/** One run, or two beside each other. */
export const shownRuns = computed((): readonly ShownRun[] => {
  const first = { settings: settings.value, session };
  const [other, second] = [rival.value, rivalSession.value];
  if (other === undefined || second === undefined) return [first];
  return [first, { settings: rivalSettings(settings.value, other), session: second }];
});

/** Changes what runs, and plays it from the start. Actions of people stay if they fit. */
export function change(changes: GivenSettings): void {
  const before = settings.value;
  batch(() => {
    given.value = changeGiven(given.value, changes);
    if (settings.value.question !== before.question) chosenClicks.value = undefined;
  });
  playFromStart(before);
}

export function compareWith(other: Rival | undefined): void {
  const before = settings.value;
  chosenRival.value = other;
  playFromStart(before);
}

/** Shows another run from its start. */
export function openRun(run: Pick<LinkedRun, 'settings' | 'clicks' | 'rival'>): void {
  const before = settings.value;
  const isAsked = isEqual(run.clicks, askedClicks(run.settings, run.rival));
  batch(() => {
    given.value = givenIn(run.settings);
    chosenRival.value = run.rival;
    chosenClicks.value = isAsked ? undefined : { clicks: run.clicks, nodes: run.settings.nodes };
  });
  playFromStart(before);
}

export function speedAtStart(run: PlaygroundSettings): Speed {
  return isCloseUp(run) ? 'packets' : SPEED_AT_START[run.question];
}

function playFromStart(before: PlaygroundSettings): void {
  const speed = speedAtStart(settings.value);
  if (speed !== speedAtStart(before)) player.setSpeed(speed);
  selected.value = undefined;
  player.open();
}

function isEqual(a: readonly Click[], b: readonly Click[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

function choose(chosen: readonly Click[]): void {
  chosenClicks.value = { clicks: chosen, nodes: settings.value.nodes };
}

export function removeClick(click: Click): void {
  choose(clicks.value.filter((other) => other !== click));
  player.restart();
}

/** Does something to the cluster at the shown moment. */
export function act(action: Action): void {
  choose([...clicks.value, { ...action, atMs: timeOfAction() }]);
  player.play();
}

/** Close to the end of what is computed, a run continues. Otherwise it starts again. */
function timeOfAction(): number {
  const shownMs = Math.floor(player.ms.value);
  const computed = shownRuns.value.map(({ session }) => session.progress.value.computedMs);
  const computedMs = Math.ceil(Math.max(...computed));
  // In slow motion, people would wait long for the end of what is computed.
  const isClose = computedMs - shownMs < 2 * player.aheadMs && !player.followsPackets.value;
  return (isClose ? Math.max(computedMs, shownMs) : shownMs) + 1;
}

/** The nodes that are cut off from the others at the shown moment. */
export const nodesCutOff = computed((): readonly number[] => {
  const [cut] = clicks.value
    .filter(({ atMs, type }) => atMs <= player.ms.value && /^(partition|heal)$/.test(type))
    .toSorted((a, b) => b.atMs - a.atMs);
  return cut?.type === 'partition' ? cut.nodes : NO_NODES;
});

/** The last crash up to the shown moment, or else the first one. */
export const shownCrash = computed((): Click | undefined => {
  const crashes = clicks.value.filter(isCrash).toSorted((a, b) => a.atMs - b.atMs);
  return crashes.findLast(({ atMs }) => atMs <= player.ms.value) ?? crashes[0];
});

/**
 * Simulates the shown runs to their end and waits for `isReady`. The shown moment stays. Returns
 * false if people have changed the run meanwhile.
 */
export async function finishRuns(isReady = (): boolean => true): Promise<boolean> {
  const [runs, actions] = [shownRuns.value, clicks.value];
  let stop: (() => void) | undefined;
  waitingForEnd.value++;
  const isFinished = await new Promise<boolean>((resolve) => {
    stop = effect(() => {
      if (shownRuns.value !== runs || clicks.value !== actions) resolve(false);
      else if (runs.some((run) => run.session.failure.value !== undefined)) resolve(false);
      else if (runs.every((run) => run.session.progress.value.hasEnded) && isReady()) resolve(true);
    });
  });
  stop?.();
  waitingForEnd.value--;
  return isFinished;
}

/** Jumps to the end of the shown runs, which is only certain once they have been simulated. */
export async function skipToEnd(): Promise<void> {
  const expectedMs = player.endMs.value;
  player.pauseAt(expectedMs);
  if ((await finishRuns()) && player.ms.value === expectedMs) player.pauseAt(player.endMs.value);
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
    const { messagesMs, ms } = player;
    const aheadMs = isFinishing.value ? Infinity : player.aheadMs;
    const moment = { ms: ms.value, aheadMs, messagesMs, node: viewer.value };
    for (const run of shownRuns.value) run.session.show(moment);
  });
  effect(() => {
    const quiet = shownRuns.value.map((run) => run.session.frame.value.closeUp?.quietUntilMs ?? 0);
    player.packets = { flightMs: flightMsMax(settings.value), quietUntilMs: Math.min(...quiet) };
  });
}

/** A run that has ended does not hold back a longer one. */
function computedPart({ computedMs, hasEnded }: RunProgress): number {
  return hasEnded ? Infinity : computedMs;
}
