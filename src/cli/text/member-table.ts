import type { ListedMember } from '../../agent/client/messages.ts';
import { shownSince, shownStatus, type ShownStatus } from '../../agent/client/shown-status.ts';
import type { ObservedMember } from '../../systems/observe/observed-member.ts';
import { durationText } from '../../core/quantity-text.ts';
import { span, type StyledLine, type Style } from './paint.ts';
import { fitLine, padEnd, widthOf } from './width.ts';

const STATUS_GLYPHS: Readonly<
  Record<ShownStatus, { readonly glyph: string; readonly style: Style }>
> = {
  alive: { glyph: '✓', style: 'good' },
  suspect: { glyph: '?', style: 'doubt' },
  unsound: { glyph: '!', style: 'doubt' },
  dead: { glyph: '✗', style: 'bad' },
  left: { glyph: '-', style: 'faint' },
  evicted: { glyph: '-', style: 'faint' },
};

/**
 * One row for each member. Tags are the last column, so long tags are cut first.
 *
 * @param columns maximum width of a line
 */
export function memberTable(
  members: readonly ListedMember[],
  now: number,
  columns = Infinity,
): StyledLine[] {
  const rows = members.map((member) => {
    const { name, address, rttMs, tags } = member;
    const since = shownSince(member);
    const status = shownStatus(member);
    const rtt = rttMs === null ? '-' : durationText(rttMs);
    const age = since === null ? '-' : durationText(now - since);
    return { status, cells: [name, status, address, rtt, age, tagsText(tags)] };
  });
  return statusTable(['name', 'status', 'address', 'rtt', 'since', 'tags'], rows, columns);
}

/** One row for each member of a cluster of another system. */
export function observedTable(
  members: readonly ObservedMember[],
  columns = Infinity,
): StyledLine[] {
  const rows = members.map(({ address, name, status, tags }) => ({
    status,
    cells: [shortName(name), status, address === '' ? '-' : address, tagsText(tags, shortName)],
  }));
  return statusTable(['name', 'status', 'address', 'tags'], rows, columns);
}

/** Redis and Cassandra use long random numbers as names. Their start is enough for people. */
export function shortName(text: string): string {
  return text.replaceAll(/(?<![\w-])([0-9a-f]{8})[0-9a-f-]{24,}(?![\w-])/g, '$1');
}

export function tagsText(
  tags: Readonly<Record<string, string>>,
  shorten = (value: string) => value,
): string {
  return Object.entries(tags)
    .map(([key, value]) => `${key}=${shorten(value)}`)
    .join(' ');
}

interface StatusRow {
  readonly status: ShownStatus;
  /** Name and status come first. */
  readonly cells: readonly string[];
}

function statusTable(
  head: readonly string[],
  rows: readonly StatusRow[],
  columns: number,
): StyledLine[] {
  const widths = head.map((title, i) =>
    Math.max(...[title, ...rows.map(({ cells }) => cells[i] ?? '')].map(widthOf)),
  );
  const lineOf = (glyph: string, cells: readonly string[], styles: readonly Style[]) => {
    const line = cells.map((cell, i) => {
      const isLast = i === cells.length - 1;
      return span(isLast ? cell : `${padEnd(cell, widths[i] ?? 0)}  `, styles[i] ?? 'plain');
    });
    return cutLine([span(`${padEnd(glyph, 1)}  `, styles[0]), ...line], columns);
  };
  const faint = head.map(() => 'faint' as const);
  return [
    lineOf('', head, faint),
    ...rows.map(({ cells, status }) => {
      const { glyph, style } = STATUS_GLYPHS[status];
      return lineOf(glyph, cells, [style, style]);
    }),
  ];
}

/** Cuts a line that is too long, and marks the cut with `…`. */
export function cutLine(line: StyledLine, columns: number): StyledLine {
  // Most parts are ASCII, which is many times faster to measure than a line with a status mark.
  if (line.reduce((sum, part) => sum + widthOf(part.text), 0) <= columns) return line;
  const text = line.map((part) => part.text).join('');
  if (widthOf(text.trimEnd()) <= columns) return line;
  return [...fitLine(line, columns - 1), span('…', 'faint')];
}
