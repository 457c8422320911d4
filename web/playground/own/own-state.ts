/** State of the page of a user's file. The server runs the file, and sends a recording. */
import { batch, computed, signal } from '@preact/signals';
import type { OwnRecording } from '../../../src/lab/own/own-recording.ts';
import type { PageChoice } from '../../../src/lab/own/shown-scenario.ts';
import { Views } from '../../../src/lab/own/views.ts';
import type { ServedFile } from '../../../src/lab/playground/served-file.ts';
import { tokenHeaders } from '../../shared/token.ts';
import { Player } from '../player.ts';
import { fitFaults } from './fit-faults.ts';
import { storyOf, type Sentence } from '../../../src/lab/own/story.ts';

type Outage = 'lost' | 'refused';

const POLL_MS = 500;
const LEAD_MS = 1000;

export const file = signal<ServedFile>({
  name: '',
  hasScenario: false,
  experiment: '',
  revision: '',
});
/** Why the server can't be used: it doesn't respond, or it rejects this tab's token. */
export const outage = signal<Outage | undefined>(undefined);
/** What people have changed. The tab keeps it through errors, reloads and server restarts. */
export const choice = signal<PageChoice>({});
/** The chosen faults that can't happen. The choice keeps them, in case the cluster grows again. */
export const skippedFaults = computed(() => fitFaults(choice.value).skipped);
/** Undefined before the first run, and after an `error`. */
export const recording = signal<OwnRecording | undefined>(undefined);
export const error = signal<string | undefined>(undefined);
export const isRunning = signal(true);
export const player = new Player(signal(0));
/** Index of the node that is looked at, and of the opened packet. */
export const selected = signal(0);
export const opened = signal<number | undefined>(undefined);

const entryCount = computed(
  () => (recording.value?.entries ?? []).findLastIndex(({ atMs }) => atMs <= player.ms.value) + 1,
);
const isRecorded = computed(() => player.ms.value < (recording.value?.fullMs ?? Infinity));
/** What has happened until the shown moment. */
export const pastEntries = computed(
  () => recording.value?.entries.slice(0, entryCount.value) ?? [],
);
export const views = computed(() => {
  const shown = new Views();
  for (const entry of pastEntries.value) shown.apply(entry.node, entry);
  return shown;
});
/** The latest `state()` of each running node, as JSON. Empty once recording has stopped. */
export const nodeStates = computed(() => {
  const states = new Map<string, string>();
  for (const entry of isRecorded.value ? pastEntries.value : []) {
    if (entry.type === 'state') states.set(entry.node, entry.json);
    else if (entry.type === 'started' || entry.type === 'ended') states.delete(entry.node);
  }
  return states;
});
/** Which of `members()` and `values()` the file has. */
export const tables = computed(
  () => recording.value?.entries.find((entry) => entry.type === 'started')?.tables ?? [],
);
export const hasState = computed(
  () => recording.value?.entries.some(({ type }) => type === 'state') ?? false,
);

let request: AbortController | undefined;

/** Runs the file now, and each time that it is saved. */
export async function watchFile(): Promise<void> {
  const now = await get<ServedFile>('own/file');
  if (typeof now === 'object' && (now.revision !== file.value.revision || outage.value)) {
    file.value = now;
    choice.value = JSON.parse(sessionStorage.getItem(now.experiment) ?? '{}') as PageChoice;
    void runWith({});
  }
  outage.value = typeof now === 'string' ? now : undefined;
  setTimeout(() => void watchFile(), POLL_MS);
}

export function resetChoice(): void {
  choice.value = {};
  void runWith({});
}

/** Runs the file with a changed choice, and plays the run from a moment. */
export async function runWith(changes: PageChoice, fromMs?: number): Promise<void> {
  const json = JSON.stringify({ ...choice.value, ...changes });
  choice.value = JSON.parse(json) as PageChoice;
  sessionStorage.setItem(file.value.experiment, json);
  request?.abort();
  request = new AbortController();
  isRunning.value = true;
  player.pause();
  const faults = choice.value.faults && fitFaults(choice.value).kept;
  const path = `own/run?choice=${encodeURIComponent(JSON.stringify({ ...choice.value, faults }))}`;
  const answer = await get<{ run?: OwnRecording; error?: string }>(path, request.signal);
  if (typeof answer === 'string') return;
  batch(() => {
    isRunning.value = false;
    recording.value = answer.run;
    error.value = answer.error;
    opened.value = undefined;
    if (selected.value >= (answer.run?.names.length ?? 0)) selected.value = 0;
    player.open();
    player.endMs.value = answer.run?.endMs ?? 0;
    player.hasEnded.value = true;
    if (fromMs !== undefined) player.seek(fromMs);
    else if (answer.run && hasFinding(answer.run)) showFinding(answer.run);
  });
}

/** Pauses just after an event, and selects its node. */
export function showMoment({ atMs, node }: Omit<Sentence, 'text'>): void {
  player.pause();
  player.seek(atMs + 1);
  opened.value = undefined;
  if (node !== undefined) selected.value = recording.value!.names.indexOf(node);
}

function hasFinding(run: OwnRecording): boolean {
  return (run.flaw ?? run.error ?? run.failedCheck ?? run.warnings[0]) !== undefined;
}

/** Begins shortly before a failed check, the first decisive change, or else the last write. */
function showFinding(run: OwnRecording): void {
  const story = storyOf(run, 'en');
  const change = story.find(({ atMs, node }) => node !== undefined && atMs < run.endMs);
  const lastWrite = run.faults.findLast(({ type }) => type === 'command');
  selected.value = Math.max(0, run.names.indexOf((change ?? run.flaw)?.node ?? ''));
  player.seek(((run.failedCheck ?? change ?? lastWrite)?.atMs ?? run.endMs) - LEAD_MS);
}

async function get<T extends object>(
  path: string,
  abort: AbortSignal | null = null,
): Promise<T | Outage> {
  try {
    const response = await fetch(path, { signal: abort, headers: tokenHeaders });
    if (response.ok) return (await response.json()) as T;
    return response.status === 401 ? 'refused' : 'lost';
  } catch {
    return 'lost';
  }
}
