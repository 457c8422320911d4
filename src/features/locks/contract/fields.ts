/** Fields that all messages of locks share. A list starts with its length as a varint. */
import {
  readAddress,
  readListUpTo,
  readNodeId,
  writeAddress,
  writeNodeId,
  type Reader,
  type Writer,
} from '../../../core/index.ts';
import { LOCK_NAME_BYTES_MAX, TERM_MAX } from './limits.ts';
import { NODES_NAMED_MAX, type ReportedLock, type Route } from './messages.ts';

/** The first flag is the lowest bit of one byte. */
export function writeFlags(to: Writer, ...flags: readonly boolean[]): void {
  to.u8(flags.reduceRight((bits, flag) => 2 * bits + Number(flag), 0));
}

export function writeList<T>(to: Writer, items: readonly T[], writeItem: (item: T) => void): void {
  to.varint(items.length);
  for (const item of items) writeItem(item);
}

export function readChoice<T>(from: Reader, choices: readonly T[]): T {
  const index = from.u8();
  if (index >= choices.length) from.fail();
  return choices[Math.min(index, choices.length - 1)]!;
}

/** Reads a term or a version. Both must have room to rise. */
export function readTerm(from: Reader): number {
  const term = from.u48();
  if (term > TERM_MAX) from.fail();
  return term;
}

export function readToken(from: Reader): number {
  const token = from.f64();
  if (!Number.isSafeInteger(token) || token < 0) from.fail();
  return token;
}

export function writeReportedLock(to: Writer, lock: ReportedLock): void {
  to.text(lock.name);
  writeNodeId(to, lock.holder);
  to.f64(lock.token);
  writeList(to, lock.waiters, (waiter) => writeNodeId(to, waiter));
}

export function readReportedLock(from: Reader): ReportedLock {
  return {
    name: from.text(LOCK_NAME_BYTES_MAX),
    holder: readNodeId(from),
    token: readToken(from),
    waiters: readListUpTo(NODES_NAMED_MAX, from, readNodeId),
  };
}

export function writeRoute(to: Writer, { nodeId, address }: Route): void {
  writeNodeId(to, nodeId);
  writeAddress(to, address);
}

export function readRoute(from: Reader): Route {
  return { nodeId: readNodeId(from), address: readAddress(from) };
}

/** Leaving voters keep their seats until others are added, so a record can have more than five. */
export const SEATS_MAX = 64;
