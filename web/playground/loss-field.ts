import { LIMITS } from '../../src/lab/playground/settings.ts';
import { change, settings } from './playground.ts';

/** Properties of a field that shows the loss in percent. */
export function lossField() {
  return {
    value: Math.round(settings.value.loss * 1000) / 10,
    min: 0,
    max: LIMITS.loss[1] * 100,
    step: 0.1,
    onChange: (percent: number): void => change({ loss: Math.round(percent * 10) / 1000 }),
  };
}
