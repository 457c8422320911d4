import type { ImpairmentSettings } from '../../core/network/impairment-settings.ts';
import { durationText } from '../../core/quantity-text.ts';

/** The settings in one line. */
export function impairmentsText(settings: ImpairmentSettings): string {
  const { block, cut, delayMs, direction, jitterMs, loss, mode } = settings;
  const parts = [
    loss === undefined ? undefined : `loss ${loss}`,
    delayMs === undefined ? undefined : `delay ${durationText(delayMs)}`,
    jitterMs === undefined ? undefined : `jitter up to ${durationText(jitterMs)}`,
    cut === undefined ? undefined : `cut off from ${cut.join(', ')}`,
    block === undefined ? undefined : `${block.join(' and ')} blocked`,
    mode === undefined ? undefined : `connections ${mode === 'reject' ? 'refused' : 'dropped'}`,
    direction === undefined || direction === 'both' ? undefined : `${DIRECTIONS[direction]} only`,
  ].filter((part) => part !== undefined);
  return parts.length === 0 ? 'no impairments' : parts.join(', ');
}

const DIRECTIONS = { in: 'incoming', out: 'outgoing' };
