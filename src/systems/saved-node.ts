/** Log records of designs that keep a few numbers and the addresses of other nodes. */
import { isContent, ByteReader, ByteWriter, readAddress, writeAddress } from '../core/index.ts';
import type { Address, Env, LogRecord } from '../core/index.ts';

const NUMBERS = 1;
const ADDRESS = 2;

export interface SavedNode {
  /** The latest ones. Empty without any. */
  readonly numbers: readonly number[];
  readonly addresses: ReadonlySet<Address>;
}

/** Saves the start of a new instance as the only number, and returns it. */
export function saveStart(
  saved: SavedNode,
  env: Pick<Env<never, never>, 'save' | 'wallMs'>,
  unitMs = 1,
): number {
  const start = nextStart(saved, env.wallMs / unitMs);
  env.save(encodeNumbers([start]), true);
  return start;
}

/** Saves the address of another node, unless an earlier instance did. */
export function saveAddress(
  { addresses }: SavedNode,
  env: Pick<Env<never, never>, 'save'>,
  address: Address,
): void {
  if (!addresses.has(address)) env.save(encodeAddress(address));
}

/** The start of a new instance: the time, but always more than the saved start. */
export function nextStart({ numbers }: SavedNode, now: number): number {
  return Math.max(Math.floor(now), (numbers[0] ?? -1) + 1);
}

/** Replaces all earlier numbers. Each is an integer below 2^48. */
export function encodeNumbers(numbers: readonly number[]): Uint8Array {
  const to = new ByteWriter(2 + 6 * numbers.length);
  to.u8(NUMBERS);
  to.u8(numbers.length);
  for (const number of numbers) to.u48(number);
  return to.copy();
}

export function encodeAddress(address: Address): Uint8Array {
  const to = new ByteWriter(20);
  to.u8(ADDRESS);
  writeAddress(to, address);
  return to.copy();
}

/** Skips records that a crash has cut. */
export function loadSavedNode(records: Iterable<LogRecord>): SavedNode {
  let numbers: readonly number[] = [];
  const addresses = new Set<Address>();
  for (const record of records) {
    if (isContent(record)) continue;
    const from = new ByteReader(record);
    const kind = from.u8();
    if (kind === NUMBERS) {
      const saved = Array.from({ length: Math.min(from.u8(), 8) }, () => from.u48());
      if (from.ok) numbers = saved;
    } else if (kind === ADDRESS) {
      const address = readAddress(from);
      if (from.ok) addresses.add(address);
    }
  }
  return { numbers, addresses };
}
