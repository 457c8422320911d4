/** The chart library. The build replaces this file with the parts of it that the charts use. */
import { textMetrics } from 'vega';

export { parse, View } from 'vega';
export { compile } from 'vega-lite';

declare module 'vega' {
  export const textMetrics: {
    width(item: { fontSize?: number; limit?: number }, text: unknown): number;
  };
}

// Without a canvas, Vega assumes 0.8 em for every character, which clips Chinese labels.
textMetrics.width = ({ fontSize = 11, limit }, text) => {
  const shown = typeof text === 'string' || typeof text === 'number' ? `${text}`.trim() : '';
  const wide = shown.match(/[\u2E80-\uFFE6]/g)?.length ?? 0;
  const width = Math.floor((0.8 * shown.length + 0.2 * wide) * fontSize);
  return limit ? Math.min(width, limit + fontSize) : width;
};
