import { aggregate } from '../../experiments/push-sum.ts';
import type { ViewOf } from '../runner/view.ts';
import { listed } from '../text/finding-texts.ts';
import { SIM_TEXTS } from '../text/texts.ts';

type Errors = readonly (readonly [error: number, loss: string])[];

const ANSWERS = {
  en: (round: number, errors: Errors) =>
    `The error after round ${round} is ` +
    `${listed(errors.map(([error, loss]) => `${error} % with ${loss} loss`))}.`,
  zh: (round: number, errors: Errors) =>
    `第 ${round} 轮后的误差：${errors.map(([error, loss]) => `丢包率 ${loss} 时为 ${error}%`).join('，')}。`,
};

export const view: ViewOf<typeof aggregate> = {
  experiment: aggregate,
  description: 'error of a mean computed by push-sum, with and without loss',
  help: `
Every round, each node sends half its sum and weight to a random peer.

Examples:
  hearsay sim aggregate
  hearsay sim aggregate --nodes 10000 --loss 20% --chart error.svg`,
  extend: (command) => void command.alias('push-sum'),
  answer: {
    across: ['loss', 'rounds', 'round'],
    text({ meansOf }, lang) {
      const means = meansOf('error');
      const last = Math.max(...means.map(({ settings }) => Number(settings['round'])));
      const errors: Errors = means
        .filter(({ settings }) => settings['round'] === last)
        .map(({ mean, settings }) => [
          Number(mean.toPrecision(3)),
          SIM_TEXTS[lang].percent(Number(settings['loss'])),
        ]);
      return ANSWERS[lang](last, errors);
    },
  },
  en: {
    question: 'How fast does push-sum find the mean?',
    about:
      'The error is the distance of the worst estimate from the exact mean, in percent. ' +
      'The nodes start with values between 0 and 100. ' +
      'The share carried by a lost message is gone for good.',
    labels: { error: 'error, %' },
  },
  zh: {
    question: 'push-sum 多快能算出平均值？',
    about:
      '误差是最差估计与精确平均值的偏差（%），各节点的初始值在 0 到 100 之间。丢失的份额无法找回。',
    labels: { error: '误差，%', round: '轮次' },
  },
};
