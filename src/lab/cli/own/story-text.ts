import type { Language } from '../../../cli/text/language.ts';
import { wrap } from '../../../cli/text/width.ts';
import { printable } from '../../../core/printable.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { secondsOf } from '../../own/own-file.ts';
import type { OwnRecording } from '../../own/own-recording.ts';
import { storyOf } from '../../own/story.ts';
import { scenarioText } from '../text/replay-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { OWN_TEXTS } from './own-texts.ts';

/** A finding of the search, with the commands that replay and animate it. */
export function ownFindingText(
  scenario: Scenario,
  run: OwnRecording,
  paths: { readonly design: string; readonly recorded: string },
  lang: Language,
): string {
  const texts = OWN_TEXTS[lang];
  const [design, recorded] = [paths.design, paths.recorded].map(shellWord);
  return `${texts.found(scenario.seed, scenarioText(scenario, SIM_TEXTS[lang]))}

${storyText(run, lang)}
${texts.replay}
  npx hearsay sim replay ${recorded} --design ${design}
  npx hearsay playground --open --run ${recorded} --design ${design}

`;
}

/** The lines of `node.log`, the story, and the verdict. */
export function ownReplayText(run: OwnRecording, isSame: boolean, lang: Language): string {
  const lines = run.entries.flatMap((entry) =>
    entry.type === 'log'
      ? `${printable(`${secondsOf(entry.atMs)} s, ${entry.node}: ${entry.text}`)}\n`
      : [],
  );
  const texts = OWN_TEXTS[lang];
  const verdict = run.isJudged && run.flaw === undefined ? `  ${texts.right}\n` : '';
  return `${lines.join('')}${storyText(run, lang)}${verdict}\n${isSame ? texts.same : texts.other}`;
}

function storyText(run: OwnRecording, lang: Language): string {
  const lines = storyOf(run, lang).flatMap(({ text }) => wrap(printable(text), 78));
  return lines.map((line) => `  ${line}\n`).join('');
}

function shellWord(text: string): string {
  if (/^[\p{L}\w./:-]+$/u.test(text)) return text;
  return process.platform === 'win32' ? `"${text}"` : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
