import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { printable } from '../../../src/core/printable.ts';
import { secondsOf } from '../../../src/lab/own/own-file.ts';
import type { OwnRecording } from '../../../src/lab/own/own-recording.ts';
import { STORY_TEXTS } from '../../../src/lab/own/story-texts.ts';
import { assumptionOf, storyOf, type Sentence } from '../../../src/lab/own/story.ts';
import { Views } from '../../../src/lab/own/views.ts';
import { language, textsOf } from '../../shared/language.ts';
import { file, showMoment, tables } from './own-state.ts';
import { OWN_TEXTS } from './own-texts.ts';
import { Prose } from './prose.tsx';

/** The story has a longer excerpt. */
const ERROR_LENGTH_MAX = 120;

/** The verdict and the events behind it. Clicking a sentence jumps to its time. */
export function OwnStory({ run }: { readonly run: OwnRecording }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const story = useMemo(() => sentencesOf(run), [run, language.value]);
  const assumption = assumptionOf(run, language.value);
  return (
    <>
      {run.error === undefined && <Verdict run={run} />}
      <h2>{texts.story}</h2>
      <ol class="sentences">
        {story.map((sentence, i) => (
          <li key={i}>
            <button onClick={() => showMoment(sentence)}>{printable(sentence.text)}</button>
          </li>
        ))}
        {story.length === 0 && <li class="quiet">{texts.calm}</li>}
        {assumption && <li class="quiet">{assumption}</li>}
      </ol>
    </>
  );
}

function Verdict({ run }: { readonly run: OwnRecording }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const { checked, failedCheck, flaw, warnings } = run;
  if (checked.length === 0) return <Unchecked run={run} />;
  return (
    <p class="verdict">
      {(failedCheck ?? flaw) ? (
        <b class="is-fails">{texts.failed}</b>
      ) : (
        <b class="is-passes">{texts.passed}</b>
      )}
      {failedCheck && <code>{printable(failedCheck.text.slice(0, ERROR_LENGTH_MAX))}</code>}
      {warnings.length > 0 && <b class="is-suspect">{texts.warnings(warnings.length)}</b>}
      {texts.checked(checked.map((name) => texts.checks[name]))}
    </p>
  );
}

/** Tells how a run without checks ends. It may be too short to call that right or wrong. */
function Unchecked({ run }: { readonly run: OwnRecording }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const facts = useMemo(() => factsAtEnd(run), [run, language.value]);
  if (tables.value.length === 0) return <p class="verdict quiet">{texts.noCheck}</p>;
  return (
    <p class="verdict">
      <span>{printable(texts.ending(secondsOf(run.endMs), facts))}</span>{' '}
      <span class="quiet">
        <Prose text={file.value.hasScenario ? texts.unsettled : texts.search} />
      </span>
    </p>
  );
}

function factsAtEnd({ entries }: OwnRecording): string[] {
  const { endings } = textsOf(OWN_TEXTS);
  const views = new Views();
  for (const entry of entries) views.apply(entry.node, entry);
  if (views.running.size === 0) return [endings.stopped];
  const { flaw } = views;
  if (flaw !== undefined) return [textsOf(STORY_TEXTS).flaws[flaw.type](flaw)];
  return tables.value.map((table) => endings[table]);
}

/** `storyOf` stops at the first finding. The page also plays the later warnings and faults. */
function sentencesOf(run: OwnRecording): Sentence[] {
  const story = storyOf(run, language.value);
  const later = run.faults.filter(({ atMs }) => atMs > (story.at(-1)?.atMs ?? 0));
  const rest = [
    { faults: later, warnings: [] },
    ...run.warnings.slice(1).map((warning) => ({ faults: [], warnings: [warning] })),
  ];
  if (run.error ?? run.flaw) return story;
  return [
    ...story,
    ...rest
      .flatMap((part) => storyOf({ ...run, ...part, failedCheck: undefined }, language.value))
      .toSorted((a, b) => a.atMs - b.atMs),
  ];
}
