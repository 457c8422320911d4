import type { JSX } from 'preact';
import { printable } from '../../../src/core/printable.ts';
import { secondsOf } from '../../../src/lab/own/own-file.ts';
import { STORY_TEXTS } from '../../../src/lab/own/story-texts.ts';
import { textsOf } from '../../shared/language.ts';
import { PageHeader } from '../../shared/page-header.tsx';
import { PlayBar } from '../play-bar.tsx';
import '../picture.css';
import '../playground.css';
import { MeasureCharts } from './measure-charts.tsx';
import { Faults, Settings } from './own-controls.tsx';
import { OwnPicture } from './own-picture.tsx';
import { choice, error, file, isRunning, outage, resetChoice } from './own-state.ts';
import { pastEntries, player, recording, selected, skippedFaults, tables } from './own-state.ts';
import { OwnStory } from './own-story.tsx';
import { OwnTables } from './own-tables.tsx';
import { OWN_TEXTS } from './own-texts.ts';
import './own.css';
import { Prose } from './prose.tsx';
import { faultLabel, TimelineMarks } from './timeline-marks.tsx';
import { jsonText } from './value-text.ts';

const LOG_LINES_MAX = 100;
const STATE_LENGTH_MAX = 80;

export function OwnPage(): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const run = recording.value;
  return (
    <>
      <PageHeader title={printable(file.value.name) || 'hearsay'}>
        <a href="index.html">{texts.lessons}</a>
      </PageHeader>
      <main class="own-page">
        <div class="screen">
          <Problem />
          {run?.fullMs !== undefined && <p class="notice">{texts.full(secondsOf(run.fullMs))}</p>}
          <SkippedFaults />
          <div class="row">
            {run && <Settings run={run} />}
            {Object.keys(choice.value).length > 0 && error.value !== undefined && (
              <button onClick={resetChoice}>{texts.resetAll}</button>
            )}
            <span class="quiet" role="status">
              {outage.value === undefined && (isRunning.value ? texts.running : texts.saved)}
            </span>
          </div>
          {run && (
            <>
              <div class="stage">
                <OwnPicture run={run} />
                <OwnTables run={run} />
                <section class="panel side">
                  <OwnStory run={run} />
                  <Log node={run.names[selected.value]!} />
                </section>
              </div>
              {run.measures.length > 0 && <MeasureCharts run={run} />}
              <div class="panel controls">
                <TimelineMarks run={run} />
                <PlayBar player={player} intervalMs={run.roundMs} />
                <Faults run={run} />
              </div>
            </>
          )}
        </div>
      </main>
    </>
  );
}

function Problem(): JSX.Element | null {
  const texts = textsOf(OWN_TEXTS);
  const advice = outage.value && texts.outages[outage.value](location.port);
  const message = error.value ?? recording.value?.error;
  if ((advice ?? message) === undefined) return null;
  return (
    <p class="notice" role="alert">
      {advice ? <Prose text={advice} /> : printable(texts.error(message!))}
    </p>
  );
}

function SkippedFaults(): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const faults = skippedFaults.value.map(faultLabel);
  return (
    <div aria-live="polite">
      {faults.length > 0 && <p class="notice">{texts.skipped(faults)}</p>}
    </div>
  );
}

/** The lines of `node.log` and the changes of the tables and the state, newest first. */
function Log({ node }: { readonly node: string }): JSX.Element {
  const title = textsOf(OWN_TEXTS).log(printable(node));
  const entries = pastEntries.value
    .filter((entry) => 'text' in entry || 'key' in entry || 'json' in entry)
    .filter((entry) => entry.node === node)
    // Beside the tables' changes, a state per round would only be noise.
    .filter((entry) => entry.type !== 'state' || tables.value.length === 0);
  return (
    <>
      <h2>{title}</h2>
      <div class="log" role="group" tabIndex={0} aria-label={title}>
        <ol>
          {entries
            .slice(-LOG_LINES_MAX)
            .reverse()
            .map((entry, i) => (
              <li key={i} class={entry.type === 'log' ? 'own' : ''}>
                <span class="quiet">{(entry.atMs / 1000).toFixed(2)} s </span>
                {entry.type === 'state'
                  ? jsonText(JSON.parse(entry.json), STATE_LENGTH_MAX)
                  : printable(
                      entry.type === 'log' ? entry.text : textsOf(STORY_TEXTS).change(entry),
                    )}
              </li>
            ))}
        </ol>
      </div>
    </>
  );
}
