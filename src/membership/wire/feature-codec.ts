import { type Reader, type Writer, textBytes, varintBytes } from '../../core/index.ts';

/** Codec of one feature. Its messages contain no peers, so it needs no address book. */
export interface FeatureCodec<M extends { readonly type: string }> {
  /** Number of each type on the wire: from 10 on, without 24. Never changed. */
  readonly numbers: Readonly<Record<M['type'], number>>;
  /** Includes the first byte, with version and type. */
  sizeOf(message: M): number;
  /** Writes the message without the first byte. */
  write(message: M, to: Writer): void;
  /** For malformed input, returns undefined or lets the reader fail. */
  read(type: M['type'], from: Reader): M | undefined;
  /**
   * True for a frequent reply whose sender never waits for its arrival. A channel then sends no
   * acknowledgement just for it.
   */
  isReply?(message: M): boolean;
  /** True if a channel may delay its acknowledgement for longer. Both sides must agree on this. */
  allowsSlowAck?(message: M): boolean;
}

/** Completes a codec with numbers from 32 to 159. `sizeOf` counts the bytes that it writes. */
export function extendedCodec<M extends { readonly type: string }>(
  codec: Omit<FeatureCodec<M>, 'sizeOf'>,
): FeatureCodec<M> {
  let size = 0;
  const counter: Writer = {
    u8: () => (size += 1),
    u16: () => (size += 2),
    u32: () => (size += 4),
    u48: () => (size += 6),
    f64: () => (size += 8),
    varint: (value) => (size += varintBytes(value)),
    bytes: (value) => (size += value.length),
    text: (value) => (size += varintBytes(textBytes(value)) + textBytes(value)),
  };
  return {
    ...codec,
    sizeOf(message) {
      size = 2;
      codec.write(message, counter);
      return size;
    },
  };
}
