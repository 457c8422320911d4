import type { ListedMember } from '../../agent/client/messages.ts';
import { byUrgency, shownStatus } from '../../agent/client/shown-status.ts';
import { counted } from './quantities.ts';
import { cutLine, memberTable } from './member-table.ts';
import { span, type StyledLine } from './paint.ts';
import { wrap } from './width.ts';

export interface MemberScreen {
  readonly members: readonly ListedMember[];
  /** Why the list may be out of date. */
  readonly problem: string | undefined;
  readonly now: number;
  readonly rows: number;
  readonly columns: number;
}

/** The member table with a line of totals, as high as the terminal. */
export function memberScreen(screen: MemberScreen): StyledLine[] {
  const { members, problem, now, rows, columns } = screen;
  const time = new Date(now).toLocaleTimeString('en-GB');
  const notice = problem === undefined ? [''] : wrap(`out of date, retrying: ${problem}`, columns);
  const head = [
    [span(`${time}  ${totalsText(members)}`, 'strong')],
    ...notice.map((text) => [span(text, 'bad')]),
  ];
  const room = rows - head.length - 1; // The table has a line of titles.
  const shown =
    members.length <= room ? members : members.toSorted(byUrgency).slice(0, Math.max(0, room - 1));
  const lines = [...head, ...memberTable(shown, now)];
  const hidden = members.length - shown.length;
  if (hidden > 0) lines.push([span(`… ${hidden} more: filter with --tag or --status`, 'faint')]);
  return lines.map((line) => cutLine(line, columns));
}

/** `12 members: 10 alive, 1 suspect, 1 dead`. */
function totalsText(members: readonly ListedMember[]): string {
  const totals = new Map<string, number>();
  for (const status of members.map(shownStatus)) totals.set(status, (totals.get(status) ?? 0) + 1);
  const parts = [...totals].map(([status, count]) => `${count} ${status}`);
  return [counted(members.length, 'member'), parts.join(', ')]
    .filter((text) => text !== '')
    .join(': ');
}
