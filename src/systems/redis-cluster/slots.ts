/** Hash slots: each key belongs to one of 16,384, and each slot to one master. */
import { UsageError, ByteWriter, textBytes } from '../../core/index.ts';

export const SLOTS = 16_384;

/** A set of slots as a 2 kB bitmap. Immutable, because messages share it. */
export type SlotSet = Uint8Array;

export const NO_SLOTS: SlotSet = new Uint8Array(SLOTS / 8);

/**
 * Slot of a key: CRC16 modulo 16,384. If the key has a part in braces, such as `{user1}.name`, only
 * that part counts.
 */
export function keySlot(key: string): number {
  const start = key.indexOf('{');
  const end = start < 0 ? -1 : key.indexOf('}', start + 1);
  return crc16(end > start + 1 ? key.slice(start + 1, end) : key) % SLOTS;
}

/** CRC-16/XMODEM: polynomial 0x1021, start value 0. */
function crc16(text: string): number {
  const to = new ByteWriter();
  to.text(text);
  let crc = 0;
  for (const byte of to.view().subarray(-textBytes(text) || to.length)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000) === 0 ? crc << 1 : (crc << 1) ^ 0x1021;
  }
  return crc & 0xffff;
}

/**
 * Parses a list such as `0-5460,7000`.
 *
 * @throws UsageError BAD_OPTION
 */
export function parseSlots(text: string): SlotSet {
  const slots = NO_SLOTS.slice();
  for (const part of text.split(',').filter((range) => range.trim() !== '')) {
    const [, first, last = first] = /^\s*(\d+)\s*(?:-\s*(\d+)\s*)?$/.exec(part) ?? [];
    if (first === undefined || Number(last) >= SLOTS || Number(first) > Number(last))
      throw new UsageError(
        'BAD_OPTION',
        `slots: expected ranges up to 16383, such as 0-5460, not ${part}`,
      );
    for (let slot = Number(first); slot <= Number(last); slot++)
      slots[slot >> 3]! |= 1 << (slot & 7);
  }
  return slots;
}

export function* slotsOf(set: SlotSet): Iterable<number> {
  for (const [i, byte] of set.entries()) {
    if (byte === 0) continue;
    for (let bit = 0; bit < 8; bit++) if ((byte & (1 << bit)) !== 0) yield i * 8 + bit;
  }
}

export function equalSlots(a: SlotSet, b: SlotSet): boolean {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Fraction of all slots that these sets cover. */
export function coveredShare(sets: readonly SlotSet[]): number {
  return new Set(sets.flatMap((set) => [...slotsOf(set)])).size / SLOTS;
}
