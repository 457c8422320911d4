import { isContent, type LogRecord, ByteReader, ByteWriter } from '../../core/index.ts';

const VERSION = 1;

/** The next instance must have a higher incarnation, even if the system clock was set back. */
export function encodeIncarnation(incarnation: number): Uint8Array {
  const to = new ByteWriter(7);
  to.u8(VERSION);
  to.u48(incarnation);
  return to.copy();
}

/** Returns −1 if there is none. Skips records that a crash has cut. */
export function latestIncarnation(saved: Iterable<LogRecord>): number {
  let latest = -1;
  for (const record of saved) {
    if (isContent(record)) continue;
    const from = new ByteReader(record);
    const version = from.u8();
    const incarnation = from.u48();
    if (from.ok && version === VERSION) latest = Math.max(latest, incarnation);
  }
  return latest;
}
