/** Width of text in columns of a terminal. */
import { printable } from '../../core/printable.ts';
import { stringWidth } from './string-width.ts';
import { span, type StyledLine } from './paint.ts';

/** Width in columns, as terminals show the text: two for an ideograph or an emoji. */
export function widthOf(text: string): number {
  return stringWidth(printable(text));
}

/** Returns the text as terminals may show it, cut to `columns`. */
export function fit(text: string, columns: number): string {
  const shown = printable(text);
  if (stringWidth(shown) <= columns) return shown;
  let width = 0;
  let cut = '';
  for (const { segment } of (letters ??= new Intl.Segmenter()).segment(shown)) {
    width += stringWidth(segment);
    if (width > columns) break;
    cut += segment;
  }
  return cut;
}

/** Cuts a text that is wider than `columns`, and marks the cut with `…`. */
export function shortened(text: string, columns: number): string {
  return widthOf(text) > columns ? `${fit(text, columns - 1)}…` : printable(text);
}

/** Cuts a line to `columns`. */
export function fitLine(line: StyledLine, columns: number): StyledLine {
  let left = columns;
  return line.map(({ text, style }) => {
    const cut = fit(text, left);
    left -= widthOf(cut);
    return span(cut, style);
  });
}

/** Splits text into letters with their marks, and whole emoji. */
let letters: Intl.Segmenter | undefined;

export function padEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - widthOf(text)));
}

export function padStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - widthOf(text))) + text;
}

/** Wraps the text after `lead`. Further lines are indented by the width of `lead`. */
export function paragraph(lead: string, text: string, columns: number): StyledLine[] {
  const width = Math.max(20, columns - widthOf(lead));
  return wrap(printable(text), width).map((part, i) => [
    span(i === 0 ? lead : ' '.repeat(widthOf(lead)), 'faint'),
    span(part),
  ]);
}

/** Breaks a text into lines at spaces and around ideographs, but not before a closing mark. */
export function wrap(text: string, columns: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const [word] of text.matchAll(WORD)) {
    if (line !== '' && widthOf(line + word.trimEnd()) > columns) {
      lines.push(line.trimEnd());
      line = '';
    }
    line += word;
  }
  lines.push(line.trimEnd());
  return lines;
}

const IDEOGRAPHS = String.raw`\u2E80-\uFFE6`;
const TOKEN = String.raw`[^\s${IDEOGRAPHS}]+`;
/** The space in `1.4 s`, where a line must not break. */
const UNIT_SPACE = String.raw`(?<=\d) (?=%|(?:m?s|min|[kMG]?B)\b)`;
const WORD = new RegExp(
  String.raw`\s+|(?:${TOKEN}(?:${UNIT_SPACE}${TOKEN})*|[${IDEOGRAPHS}])[、。，：；）]*\s*`,
  'gu',
);

/** Width of the widest text. Unlike `Math.max(...)`, it takes any number of them. */
export function widestOf(texts: readonly string[]): number {
  return texts.reduce((widest, text) => Math.max(widest, widthOf(text)), 0);
}
