import type { PlaygroundRun } from './run.ts';
import { roomOf, spreadingRounds, type PlaygroundSettings } from './settings.ts';

/** Time for all to know the last action, in `members`. */
const MEMBERS_MS = 60_000;
/** Shows that nothing changes any more. */
const LAST_ROUNDS = 2;

/**
 * Simulates up to `sliceMs` more; false if the run has ended. The end depends only on settings and
 * clicks, so equal links give equal trace hashes.
 */
export function advanceToEnd(run: PlaygroundRun, sliceMs: number): boolean {
  if (hasEnded(run)) return false;
  const { intervalMs } = run.settings;
  const nextRoundMs = (Math.floor(run.elapsedMs / intervalMs) + 1) * intervalMs;
  run.advanceTo(Math.min(run.elapsedMs + sliceMs, nextRoundMs));
  return true;
}

/** End of a run if it is known before; undefined if it depends on what happens. */
export function plannedEndMs({
  clicks,
  settings,
}: Pick<PlaygroundRun, 'clicks' | 'settings'>): number | undefined {
  const { intervalMs, question, scene } = settings;
  if (question === 'news') return undefined;
  const endMs = scene?.untilMs ?? lastClickMs(clicks) + MEMBERS_MS;
  return Math.ceil(endMs / intervalMs) * intervalMs;
}

/** The run to its end as a scenario file. Simulates the rest if only that shows the end. */
export function wholeScenarioFile(run: PlaygroundRun): object {
  const endMs = plannedEndMs(run);
  if (endMs === undefined) while (advanceToEnd(run, Infinity));
  return run.scenarioFile(endMs ?? run.elapsedMs);
}

function hasEnded(run: PlaygroundRun): boolean {
  const { allKnowSinceMs, clicks, elapsedMs } = run;
  const { intervalMs } = run.settings;
  if (elapsedMs % intervalMs !== 0 || elapsedMs <= lastClickMs(clicks)) return false;
  const endMs = plannedEndMs(run);
  if (endMs !== undefined) return elapsedMs >= endMs;
  if (allKnowSinceMs !== undefined) return elapsedMs >= allKnowSinceMs + LAST_ROUNDS * intervalMs;
  const silentSinceMs = elapsedMs - silentRounds(run.settings) * intervalMs;
  return (
    silentSinceMs > lastClickMs(clicks) && run.knownAt(silentSinceMs) === run.knownAt(elapsedMs)
  );
}

/** After so many rounds in which no node learned the news, no other will learn it. */
function silentRounds(settings: PlaygroundSettings): number {
  const { fanout, intervalMs, latencyMs, loss, mode } = settings;
  const room = roomOf(settings);
  const onTheWay = Math.ceil((3 * latencyMs) / intervalMs);
  const spreading = spreadingRounds(settings) ?? Infinity;
  if (spreading < Infinity) return onTheWay + spreading + 1;
  const arriving = mode === 'pull' ? (1 - loss) * (1 - loss) : 1 - loss; // Request and reply.
  // All messages of a node can be lost so often with a probability of one in a million.
  return onTheWay + Math.ceil(14 / (fanout * arriving * room));
}

function lastClickMs(clicks: PlaygroundRun['clicks']): number {
  return Math.max(0, ...clicks.map(({ atMs }) => atMs));
}
