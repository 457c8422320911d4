import type { Advice, AdviceOptions } from '../../studies/advice/advise.ts';
import type { Row } from '../../../core/table.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, numberText, wrapped } from './results.ts';
import {
  knobText,
  RTTS_SAFE,
  type AdvisedSettings,
  type Knob,
} from '../../studies/advice/knobs.ts';
import { systemTitle } from '../../designs/system-names.ts';

/** Settings to paste, what they lead to, and the settings around them. */
export function adviceText(
  advice: Advice<AdvisedSettings>,
  options: AdviceOptions,
  knob: Knob,
  texts: SimTexts,
): string {
  const { chosen, tradeOff } = advice;
  const { cpu, loss, nodes, rttMs } = options;
  const quota = cpu === undefined ? '' : `, ${texts.parameters['cpu']} ${cpu}`;
  const cluster = texts.advise.cluster(nodes, texts.percent(loss), rttMs) + quota;
  const notes = [
    advice.isFastEnough ? texts.advise.choice : texts.advise.floors[knob.option],
    knob.option !== 'phiThreshold' &&
      chosen[knob.option]! < RTTS_SAFE * rttMs &&
      texts.advise.tight,
    chosen.falseDeaths > 0 && texts.advise.falseDeaths(chosen.falseDeaths),
    knob.design === 'cassandra' && texts.advise.young,
  ].map((note) => (note === false ? '' : `\n${wrapped(note)}`));
  const rows = tradeOff.map((settings) => rowOf(settings, settings === chosen, knob, texts));
  return `${systemTitle(knob.design)}, ${cluster}

${wrapped(adviceSummary(advice, options, knob, texts))}
# ${texts.advise.paste(knob.file)}${knob.design === 'hearsay' ? texts.advise.orInCode : ''}
${knob.native(chosen)}

${alignedTable(rows)}${notes.join('')}`;
}

function rowOf(
  settings: Advice<AdvisedSettings>['chosen'],
  isChosen: boolean,
  knob: Knob,
  texts: SimTexts,
): Row {
  const { columns } = texts;
  return {
    [texts.advise.knobs[knob.option]]: `${isChosen ? '→ ' : '  '}${knobText(knob, settings)}`,
    [columns.detectedAfter]: seconds(settings.meanDetectMs, texts),
    [columns.slowest]: seconds(settings.maxDetectMs, texts),
    [columns.bytesPerSecond]: numberText(settings.bytesPerSecond, 0),
    [columns.falseDeaths]: settings.falseDeaths,
    [columns.runs]: settings.runs,
  };
}

/** Says if both limits are kept, and what the settings lead to. */
export function adviceSummary(
  { chosen, confirmation, isCheapEnough, isFastEnough }: Advice<AdvisedSettings>,
  { bytesPerSecond, detectWithinMs }: AdviceOptions,
  knob: Knob,
  texts: SimTexts,
): string {
  const { measured, possible, tooCostly, tooSlow } = texts.advise;
  const bytes = chosen.bytesPerSecond.toFixed(0);
  const result =
    measured(bytes, seconds(chosen.maxDetectMs, texts), chosen.runs) +
    (confirmation
      ? texts.advise.confirmed(confirmation.kept, confirmation.runs, detectWithinMs / 1000)
      : '');
  const [name, value] = [texts.advise.knobs[knob.option], knobText(knob, chosen)];
  if (!isFastEnough) return tooSlow(detectWithinMs / 1000, name, value) + result;
  if (!isCheapEnough) return tooCostly(bytesPerSecond) + result;
  return possible(name, value) + result;
}

function seconds(ms: number | null, texts: SimTexts): string | null {
  return ms === null ? null : texts.seconds((ms / 1000).toFixed(1));
}
