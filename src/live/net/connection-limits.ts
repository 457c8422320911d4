import { readFileSync } from 'node:fs';

/** Maximum numbers of TCP connections of one node. */
export interface ConnectionLimits {
  readonly all: number;
  /** Accepted connections without an `open` frame. The oldest is closed for a new one. */
  readonly unidentified: number;
  /** Half of those, so that one IP cannot use all of them. */
  readonly unidentifiedPerIp: number;
}

/** Leaves half of the open files to the program. `limits`: the text of `/proc/self/limits`. */
export function connectionLimits(limits = readProcessLimits()): ConnectionLimits {
  const openFiles = Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
  const all = Math.max(CONNECTIONS_MIN, Math.min(CONNECTIONS_MAX, openFiles / 2));
  return { all, unidentified: all / 4, unidentifiedPerIp: all / 8 };
}

function readProcessLimits(): string {
  try {
    return readFileSync('/proc/self/limits', 'utf8');
  } catch {
    return ''; // Not Linux. Node.js raises the limit as far as the system allows.
  }
}

/** A seed has two connections with each joining node. */
const CONNECTIONS_MAX = 2048;
/** The protocol opens up to a few hundred at once. */
const CONNECTIONS_MIN = 512;
