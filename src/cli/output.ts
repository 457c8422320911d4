/**
 * Writes to standard output and standard error. Everything that a command prints goes through here,
 * so that text from other members cannot control the terminal.
 */
import type { Content } from '../features/kit/content.ts';
import { printable } from '../cluster/events/printable.ts';
import { jsonText } from './json-text.ts';
import { span, type StyledLine } from './text/paint.ts';
import { terminalText } from './text/terminal.ts';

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
