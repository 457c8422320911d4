/** What the messages of hearsay's shared data and locks carry. */
import type { HearsayMessage } from '../../cluster/protocol/features.ts';
import { fromValue } from '../../features/kit/content.ts';
import type { Entry } from '../../features/state/entries/entry.ts';
import { symbolCount } from '../../features/state/reconcile/symbols.ts';
import type { Value } from '../../features/state/entries/value.ts';
import type { Row } from './packet-words.ts';

/** More entries slow down each frame, and nobody reads them. */
const ROWS_MAX = 20;

export function featureFields(message: HearsayMessage): Row {
  if (message.type === 'data-compare' || message.type === 'data-agree') {
    const { high, low } = message.checksum;
    return {
      checksum: [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join(''),
    };
  }
  if (message.type === 'data-symbols')
    return { entryCount: message.entryCount, symbols: symbolCount(message.symbols) };
  if (message.type === 'data-ask') return { hashes: message.ids.length };
  const omitted = entriesOf(message).length - ROWS_MAX;
  return omitted > 0 ? { omitted } : {};
}

export function featureRows(message: HearsayMessage): readonly Row[] {
  if (message.type === 'lock-request' || message.type === 'lock-reply') {
    return message.parcel.items.map((item) => ({
      step: item.type,
      ...('names' in item && { lock: item.names.join(' ') }),
      ...(item.type === 'granted' && { token: item.token }),
    }));
  }
  return entriesOf(message).slice(0, ROWS_MAX).map(rowOf);
}

function entriesOf(message: HearsayMessage): readonly Entry[] {
  if (message.type === 'data-parcel') return message.items.map(({ entry }) => entry);
  if (message.type === 'replica-request') return [message.entry];
  const { type } = message;
  return type === 'data-gossip' || type === 'data-page' ? message.entries : [];
}

function rowOf(entry: Entry): Row {
  const version =
    entry.type === 'state' ? entry.version : `${entry.stamp.wallMs}.${entry.stamp.count}`;
  return { key: entry.key, value: valueText(entry.value), version };
}

/** Bytes that are no text show only their number. */
function valueText(value: Value | undefined): string {
  if (value === undefined) return '∅';
  if (!('bytes' in value)) return '…';
  const { kind } = value;
  // The commands of a scenario write a text after its length.
  const hasLength = kind === 'bytes' && value.bytes[0] === value.bytes.length - 1;
  const bytes = value.bytes.slice(hasLength ? 1 : 0);
  if (kind === 'bytes' && bytes.some((byte) => byte < 32 || byte > 126))
    return `${value.bytes.length} B`;
  const content = fromValue({ kind: 'json', bytes });
  return typeof content === 'string' ? content : JSON.stringify(content);
}
