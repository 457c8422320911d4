/**
 * Writes to standard output and standard error. Everything that a command prints goes through here,
 * so that text from other members cannot control the terminal.
 */
import type { Content } from '../features/kit/content.ts';
import { printable } from '../core/printable.ts';
import { span, type StyledLine, paint, paletteOf } from './text/paint.ts';
import { COLUMNS_DEFAULT } from './text/screen.ts';

export type Line = string | StyledLine;

export function writeLines(lines: readonly Line[]): void {
  const styled = lines.map((line) => (typeof line === 'string' ? [span(line)] : line));
  process.stdout.write(terminalText(styled));
}

/** Writes a table or another text of several lines. */
export function writeText(text: string): void {
  writeLines(text.replace(/\n$/, '').split('\n'));
}

export function writeJson(value: unknown, indent?: number): void {
  process.stdout.write(`${jsonText(value, indent)}\n`);
}

/** Writes text and bytes unchanged for programs, but not for a terminal. Other values are JSON. */
export function writeContent(content: Content): void {
  const { stdout } = process;
  if (content instanceof Uint8Array && !stdout.isTTY) stdout.write(content);
  else if (typeof content === 'string' && !stdout.isTTY) stdout.write(`${content}\n`);
  else if (content instanceof Uint8Array) writeText(new TextDecoder().decode(content));
  else if (typeof content === 'string') writeText(content);
  else writeJson(content);
}

/** Writes one line that starts with the name of the program. */
export function writeError(text: string): void {
  process.stderr.write(`hearsay: ${printable(text)}\n`);
}

/** Returns JSON in which the control characters that JSON allows in strings are escaped. */
export function jsonText(value: unknown, indent?: number): string {
  const escape = (character: string): string =>
    character
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join('');
  const text = JSON.stringify(value, undefined, indent).replaceAll(
    NUMBER_LIST,
    (_, numbers: string) => `[${numbers.replaceAll(/\s+/g, ' ')}]`,
  );
  return text.replaceAll(/[\u007F-\u009F\p{Cf}\u2028\u2029]/gu, escape);
}

/** A list of numbers on several lines. It becomes one line. */
const NUMBER_LIST = /\[\n\s*((?:[-+.\de]+|null)(?:,\n\s*(?:[-+.\de]+|null))*)\n\s*\]/g;

/** True if standard output is a terminal that can be updated in place. */
export function canRedraw(): boolean {
  return process.stdout.isTTY && process.env['TERM'] !== 'dumb';
}

/** Width of standard output; 80 if it is not a terminal. */
export function terminalColumns(): number {
  return process.stdout.isTTY ? process.stdout.columns || COLUMNS_DEFAULT : COLUMNS_DEFAULT;
}

/** Width at which the rows of a table are cut. A pipe gets whole rows. */
export function tableColumns(): number {
  return process.stdout.isTTY ? process.stdout.columns || COLUMNS_DEFAULT : Infinity;
}

/** The lines for standard output: with colours if it is a terminal that has them. */
function terminalText(lines: readonly StyledLine[]): string {
  const { stdout } = process;
  const palette = paletteOf(stdout.isTTY ? stdout.getColorDepth() : 1, process.env);
  return lines.map((line) => `${paint(line, palette).trimEnd()}\n`).join('');
}
