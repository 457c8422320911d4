/** Record that a node saves: bytes, or a large value, which a host stores once in its own file. */
export type LogRecord = Uint8Array | Content;

/** Reference to a large value. */
export interface ContentReference {
  /** Length of the value in bytes, at least 1. */
  readonly length: number;
  /** Hash of the value: 64 hexadecimal digits. */
  readonly hash: string;
}

/** Large value. Its bytes are never changed. */
export interface Content {
  readonly reference: ContentReference;
  /** Hashes of the chunks, one after another. */
  readonly list: Uint8Array;
  /** Bytes of the value, in pieces. */
  readonly chunks: readonly Uint8Array[];
}

export function isContent(record: LogRecord): record is Content {
  return 'chunks' in record;
}
