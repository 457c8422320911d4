/** Puts a chart's texts around its plot. Vega has no footnotes, and doesn't wrap titles. */
import { html } from 'hono/html';
import { widestOf, wrap } from '../../../cli/text/width.ts';
import { printable } from '../../../core/printable.ts';
import type { Chart } from './chart.ts';

export const FONT = "system-ui, 'DejaVu Sans', sans-serif";
/** Pixels around the picture. */
export const PADDING = 12;
/** Pixels. A narrow plot still gets lines of a readable length. */
const WIDTH_MIN = 560;

interface TextStyle {
  /** Pixels. */
  readonly size: number;
  readonly weight: 'bold' | 'normal';
  /** Width of a column of text as a share of `size`, with a margin for wide fonts. */
  readonly column: number;
}

const TITLE: TextStyle = { size: 15, weight: 'bold', column: 0.64 };
const SUBTITLE: TextStyle = { size: 13, weight: 'normal', column: 0.57 };
const FOOTNOTE: TextStyle = { size: 10, weight: 'normal', column: 0.57 };
const LINE_HEIGHT = 1.4;

/** Returns the SVG `plot` with the title and subtitle above it, and the small print below. */
export async function framed(plot: string, chart: Chart): Promise<string> {
  const { caption, footnote = '', subtitle = '', title } = chart;
  const size = sizeOf(plot);
  const room = Math.max(size.width, WIDTH_MIN) - 2 * PADDING;
  const head = await textBlock(title, TITLE, room, PADDING);
  const lead = await textBlock(subtitle, SUBTITLE, room, head.bottom);
  const notes = await textBlock(
    `${caption}\n${footnote}`,
    FOOTNOTE,
    room,
    lead.bottom + size.height,
  );
  const width = Math.max(size.width, head.right, lead.right, notes.right);
  const height = notes.bottom + PADDING;
  const content = plot.replaceAll(/^<svg[^>]*>|<\/svg>$/g, '');
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" ` +
    `viewBox="0 0 ${width} ${height}">${head.svg}${lead.svg}` +
    `<g transform="translate(0,${lead.bottom})">${content}</g>` +
    `${notes.svg}</svg>`
  );
}

export function sizeOf(svg: string): { width: number; height: number } {
  const [, width, height] = / width="([\d.]+)" height="([\d.]+)"/.exec(svg)!;
  return { width: Number(width), height: Number(height) };
}

/** Wraps each paragraph to `room` pixels. Only a very long word needs more. */
async function textBlock(
  text: string,
  { column, size, weight }: TextStyle,
  room: number,
  top: number,
): Promise<{ svg: string; right: number; bottom: number }> {
  const paragraphs = text.split('\n').filter(Boolean);
  const lines = paragraphs.flatMap((one) => wrap(printable(one), room / (column * size)));
  const step = Math.round(size * LINE_HEIGHT);
  const escaped = await Promise.all(lines.map(async (line) => String(await html`${line}`)));
  const elements = escaped.map(
    (line, i) =>
      `<text x="${PADDING}" y="${top + size + i * step}" font-family="${FONT}" ` +
      `font-size="${size}" font-weight="${weight}" fill="currentColor">${line}</text>`,
  );
  return {
    svg: elements.join(''),
    right: Math.ceil(widestOf(lines) * column * size) + 2 * PADDING,
    bottom: top + lines.length * step,
  };
}
