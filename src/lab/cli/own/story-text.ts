import { shellWord } from '../../../cli/invocation.ts';
import type { Language } from '../../../cli/text/language.ts';
import { wrap } from '../../../cli/text/width.ts';
import { printable } from '../../../core/printable.ts';
import type { Finding } from '../../own/own-search.ts';
import { secondsOf } from '../../own/own-file.ts';
import type { OwnRecording } from '../../own/own-recording.ts';
import { assumptionOf, storyOf } from '../../own/story.ts';
import { scenarioText } from '../reports/replay-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { OWN_TEXTS } from './own-texts.ts';
import { wrapped } from '../text/results.ts';

/** A finding of the search, with the commands that replay and animate it. */
export function ownFindingText(
  { isWarning, recording: run, scenario }: Finding,
  designPath: string,
  recordedPath: string,
  lang: Language,
): string {
  const texts = OWN_TEXTS[lang];
  const [design, recorded] = [designPath, recordedPath].map(shellWord);
  const strict = !isWarning && run.warnings.length > 0 ? ' --strict' : '';
  const head = isWarning ? texts.warning : texts.found;
  return `${head(scenario.seed, scenarioText(scenario, SIM_TEXTS[lang]))}

${storyText(run, lang)}
${texts.replay}
  hearsay sim replay ${recorded} --design ${design}${strict}
  hearsay playground --open --run ${recorded} --design ${design}

`;
}

/** The lines of `node.log`, the story, and the verdict. */
export function ownReplayText(run: OwnRecording, isSame: boolean, lang: Language): string {
  const lines = run.entries.flatMap((entry) =>
    entry.type === 'log'
      ? entry.text
          .split('\n')
          .map((line) => `${printable(`${secondsOf(entry.atMs)} s, ${entry.node}: ${line}`)}\n`)
      : [],
  );
  const texts = OWN_TEXTS[lang];
  const hasPassed = run.checked.length > 0 && !run.flaw && !run.failedCheck;
  const verdict = hasPassed ? `  ${texts.right(run.checked)}\n` : '';
  return `${lines.join('')}${storyText(run, lang)}${verdict}\n${isSame ? texts.same : texts.other}`;
}

function storyText(run: OwnRecording, lang: Language): string {
  const lines = storyOf(run, lang).flatMap(({ text }) => wrap(printable(text), 78));
  const assumption = assumptionOf(run, lang);
  return (
    lines.map((line) => `  ${line}\n`).join('') + (assumption ? `\n${wrapped(assumption)}` : '')
  );
}
