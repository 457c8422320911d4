import { aggregate } from '../../experiments/push-sum.ts';
import type { ViewOf } from '../runner/view.ts';

export const view: ViewOf<typeof aggregate> = {
  experiment: aggregate,
  description: 'error of a mean computed by push-sum, with and without loss',
  help: `
Every round, each node sends half its sum and weight to a random peer.

Examples:
  hearsay sim aggregate
  hearsay sim aggregate --nodes 10000 --loss 20% --chart error.svg`,
  extend: (command) => void command.alias('push-sum'),
  en: {
    question: 'How fast does push-sum find the mean?',
    about:
      'The error is the distance of the worst estimate from the exact mean, in percent. ' +
      'Values are between 0 and 100. The share carried by a lost message is gone for good.',
    labels: { error: 'error, %' },
  },
  zh: {
    question: 'push-sum 多快能算出平均值？',
    about: '误差是最差估计与精确平均值的偏差（%），取值为 0 到 100。丢失的份额无法找回。',
    labels: { error: '误差，%', round: '轮次' },
  },
};
