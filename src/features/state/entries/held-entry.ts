/** Entries as text, for the checkers of the simulator. */
import type { HeldEntry, NodeId } from '../../../core/index.ts';
import { referenceOf, type Entry } from './entry.ts';
import { isInline, type Value } from './value.ts';

export function heldEntry(entry: Entry, ownNodeId: NodeId): HeldEntry {
  const { key, value } = entry;
  const owner = entry.type === 'map' ? undefined : entry.owner;
  const content = value && VALUE_TEXTS.getOrInsertComputed(value, valueText);
  const largeBytes = referenceOf(entry)?.length;
  return { owner, isOwn: owner === ownNodeId, key, rank: rankOf(entry), content, largeBytes };
}

function rankOf(entry: Entry): string {
  if (entry.type === 'state') return hexDigits(entry.version, 12);
  const { by, count, wallMs } = entry.stamp;
  return `${hexDigits(wallMs, 12)} ${hexDigits(count, 4)} ${by}`;
}

function valueText(value: Value): string {
  if (isInline(value)) return `${value.kind} ${value.bytes.toHex()}`;
  return `${value.kind}, ${value.length} bytes of ${value.hash}`;
}

function hexDigits(value: number, count: number): string {
  return value.toString(16).padStart(count, '0');
}

/** Values never change, and checkers read them again and again. */
const VALUE_TEXTS = new WeakMap<Value, string>();
