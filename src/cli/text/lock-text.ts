/** Locks, their holders, and what blocks them, as text. */
import type { LockReport } from '../../agent/client/messages.ts';
import { LOCKS_SHOWN, reasonBeside, shownLocks } from '../../agent/client/shown-status.ts';
import type { LockInfo, LockStatus } from '../../features/locks/api/lock-node.ts';
import { plainTable } from './plain-table.ts';
import { span, type StyledLine } from './paint.ts';
import { counted } from './quantities.ts';
import { paragraph, shortened, widestOf } from './width.ts';

type Field = readonly [name: string, text: string];

/** Output of `hearsay locks`: the state, then a row for each lock. A terminal gets only some. */
export function lockLines({ locks, ...status }: LockReport, columns: number): StyledLine[] {
  const head = lockFields(status).flatMap(([name, text]) =>
    paragraph(name.padEnd(LABEL_COLUMNS), text, columns),
  );
  if (locks === null) return head;
  if (locks.length === 0) return [...head, [], [span('No locks are held.')]];
  const shown = shownLocks(locks, columns === Infinity ? Infinity : LOCKS_SHOWN);
  const more = locks.length - shown.length;
  const rest =
    more > 0 ? paragraph('', `and ${more} more; pipe the output to see them all`, columns) : [];
  return [...head, [], ...lockTable(shown, columns), ...rest];
}

/** Rows of `hearsay info`. */
export function lockFields(status: LockStatus): Field[] {
  const { blockers, held, referee, voters, waiting } = status;
  const shown = blockers.slice(0, BLOCKERS_SHOWN);
  const more = blockers.length - shown.length;
  return [
    ['locks', stateText(status)],
    ...shown.map(({ address, reason }): Field => ['blocked by', `${address} ${reason}`]),
    ...(more > 0 ? [['', `and ${more} more`] as const] : []),
    ...(referee ? [['referee', 'chooses the lock leader'] as const] : []),
    ...(voters.length > 0 ? [['voters', voters.join(', ')] as const] : []),
    ...(held + waiting > 0
      ? [['this node', `holding ${held}, waiting for ${waiting}`] as const]
      : []),
  ];
}

/** `waiting for lock "backup": web-1 holds it` */
export function waitText(name: string, { blockers, locks, why }: LockReport): string {
  const start = `waiting for lock ${JSON.stringify(name)}`;
  const { holder, token } = locks?.find((lock) => lock.name === name) ?? {};
  if (token === 0) return `${start}: it is reserved until an unresponsive process's lease expires`;
  if (holder !== undefined) return `${start}: ${holder} holds it`;
  const [first, ...others] = blockers;
  if (first === undefined) return why === undefined ? start : `${start}: ${why}`;
  const more = `; \`hearsay locks\` lists ${counted(others.length, 'more reason')}`;
  return `${start}: ${first.address} ${first.reason}${others.length === 0 ? '' : more}`;
}

function stateText({ blockers, leader, state, why }: LockStatus): string {
  switch (state) {
    case 'unavailable':
      return `not available: ${why}`;
    case 'idle':
      return 'not used yet';
    case 'blocked':
      return `BLOCKED: ${reasonBeside(blockers, why) ?? 'there is no leader'}`;
    case 'ready':
      return leader === undefined ? 'ready' : `ready, the leader is ${leader}`;
  }
}

/** Waiters are the last column, so they are cut first. */
function lockTable(locks: readonly LockInfo[], columns: number): StyledLine[] {
  // Both names share the room, and a short one leaves its part to the other.
  const room = Math.max(16, columns - FIXED_COLUMNS);
  const widest = (key: 'name' | 'holder'): number =>
    Math.min(Math.floor(room / 2), widestOf(locks.map((lock) => lock[key])));
  const [nameColumns, holderColumns] = [room - widest('holder'), room - widest('name')];
  const head = ['lock', 'holder', 'token', 'waiting'];
  const rows = locks.map(({ holder, name, token, waiters }) => [
    shortened(name, nameColumns),
    shortened(holder, holderColumns),
    token === 0 ? 'reserved' : String(token),
    waiters.length === 0 ? '-' : `${waiters.length}: ${waiters.join(', ')}`,
  ]);
  return plainTable(head, rows, columns);
}

const LABEL_COLUMNS = 12;
/** Token, gaps and the number of waiters. */
const FIXED_COLUMNS = 30;
/** Keeps the text readable. `--json` has all. */
const BLOCKERS_SHOWN = 10;
