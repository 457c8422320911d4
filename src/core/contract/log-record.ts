/** A log record: bytes, or a large value, which the host stores once in a separate file. */
export type LogRecord = Uint8Array | Content;

/** Reference to a large value. */
export interface ContentReference {
  /** Length of the value in bytes, at least 1. */
  readonly length: number;
  /** Hash of the value: 64 hexadecimal digits. */
  readonly hash: string;
}

/** An immutable large value. */
export interface Content {
  readonly reference: ContentReference;
  /** Concatenated hashes of the chunks. */
  readonly list: Uint8Array;
  /** Bytes of the value, in pieces. */
  readonly chunks: readonly Uint8Array[];
}

export function isContent(record: LogRecord): record is Content {
  return 'chunks' in record;
}
