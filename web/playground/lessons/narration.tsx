import type { JSX } from 'preact';
import type { LogEntry } from '../../../src/lab/playground/event-log.ts';
import { actions } from '../click-list.tsx';
import { entryText } from '../event-list.tsx';
import { shownRuns } from '../playground.ts';

/** An entry so soon after an action only says the action again. */
const ECHO_MS = 2;

/** One large sentence: the last thing that has happened up to the shown moment. */
export function Narration(): JSX.Element {
  const run = shownRuns.value[0]!;
  const { log, ms } = run.session.frame.value;
  const action = actions.value.findLast(({ atMs }) => atMs <= ms);
  const entry = log.findLast(isTurn);
  const isNewer = entry !== undefined && entry.atMs > (action?.atMs ?? -Infinity) + ECHO_MS;
  const last = isNewer ? { atMs: entry.atMs, text: entryText(entry, run) } : action;
  return (
    <p class="narration">
      {last && <small class="quiet">{(last.atMs / 1000).toFixed(2)} s</small>} {last?.text}
    </p>
  );
}

/** False if a node only repeats the verdict of another, which would hide who found out. */
function isTurn({ isOwn, type }: LogEntry): boolean {
  return isOwn || (type !== 'suspect' && type !== 'dead');
}
