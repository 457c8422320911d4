import type { Advice, AdviceOptions, MeasuredSettings } from '../../studies/advice/advise.ts';
import type { SimTexts } from '../text/english.ts';
import type { Chart } from './chart.ts';
import { knobText, type AdvisedSettings, type Knob } from '../../studies/advice/knobs.ts';

/** Detection time against traffic, with the limits and the chosen settings. */
export function adviceChart(
  { chosen, tradeOff }: Advice<AdvisedSettings>,
  options: AdviceOptions,
  knob: Knob,
  texts: SimTexts,
): Chart {
  const { bytes, caption, seconds, title } = texts.advise.chart;
  const scale = { type: 'log', nice: false, padding: 24 };
  const x = { field: 'bytes', type: 'quantitative', title: bytes, scale };
  const y = { field: 'seconds', type: 'quantitative', title: seconds, scale };
  const points = tradeOff
    .filter(({ maxDetectMs }) => maxDetectMs !== null)
    .map((settings) => ({
      ...pointOf(settings),
      interval: knobText(knob, settings),
      isChosen: settings === chosen,
    }));
  const limit = { type: 'rule', strokeDash: [6, 4], color: '#d55e00' };
  return {
    title: title(options.nodes),
    caption,
    spec: {
      width: 480,
      height: 280,
      layer: [
        {
          data: { values: [{ seconds: options.detectWithinMs / 1000 }] },
          mark: limit,
          encoding: { y },
        },
        ...[options.bytesPerSecond]
          .filter(Number.isFinite)
          .map((most) => ({ data: { values: [{ bytes: most }] }, mark: limit, encoding: { x } })),
        {
          data: { values: points },
          layer: [
            {
              mark: { type: 'line', color: '#0072b2' },
              encoding: { x, y },
            },
            {
              mark: { type: 'point', filled: true, color: '#0072b2', opacity: 1 },
              encoding: {
                x,
                y,
                size: { condition: { test: 'datum.isChosen', value: 220 }, value: 50 },
              },
            },
            {
              mark: { type: 'text', align: 'left', dx: 12, angle: 320, color: 'currentColor' },
              encoding: { x, y, text: { field: 'interval' } },
            },
          ],
        },
      ],
    },
  };
}

function pointOf({ bytesPerSecond, maxDetectMs }: MeasuredSettings<AdvisedSettings>): object {
  return {
    bytes: Math.round(bytesPerSecond),
    seconds: maxDetectMs! / 1000,
  };
}
