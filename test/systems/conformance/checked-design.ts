/**
 * Wraps a design for tests. Throws if a handler's Env is used after the handler has returned, or if
 * a message does not survive its codec.
 */
import { ByteReader, ByteWriter, assert } from '../../../src/core/index.ts';
import type { Book, Codec, Design, Env, Membership, Protocol } from '../../../src/core/index.ts';

/** Messages and log records of a run. */
export interface RunRecording {
  /** Different encoded messages by their hexadecimal text. */
  readonly encodings: Map<string, Uint8Array>;
  /** Records that each protocol object has saved, in order. */
  readonly logs: Uint8Array[][];
}

export function newRecording(): RunRecording {
  return { encodings: new Map(), logs: [] };
}

const HANDLERS: ReadonlySet<string | symbol> = new Set(['start', 'receive', 'wake', 'unreachable']);

export function checkedDesign<C, M, E, S, P extends Protocol<M, E> & Membership>(
  design: Design<C, M, E, S, P>,
  recording: RunRecording,
): Design<C, M, E, S, P> {
  return {
    name: design.name,
    share: (book, crypto) => design.share(book, crypto),
    codec: (shared) => checkedCodec(design.codec(shared), recording),
    create(config, shared, saved) {
      const protocol = design.create(config, shared, saved);
      const log: Uint8Array[] = [];
      recording.logs.push(log);
      return new Proxy(protocol, {
        get(target, key) {
          const value: unknown = Reflect.get(target, key, target);
          if (typeof value !== 'function') return value;
          if (!HANDLERS.has(key)) return value.bind(target);
          return (env: Env<M, E>, ...rest: unknown[]): void => {
            const { once, end } = envForOneCall(env, log);
            try {
              value.call(target, once, ...rest);
            } finally {
              end();
            }
          };
        },
      });
    },
  };
}

/** An Env that throws after `end`. */
function envForOneCall<M, E>(
  env: Env<M, E>,
  log: Uint8Array[],
): { readonly once: Env<M, E>; readonly end: () => void } {
  let over = false;
  const once = new Proxy(env, {
    get(target, key) {
      assert(!over, `Env.${String(key)} was used after its handler had returned`);
      const value: unknown = Reflect.get(target, key, target);
      if (typeof value !== 'function') return value;
      return (...rest: unknown[]): unknown => {
        assert(!over, `Env.${String(key)} was kept beyond its handler`);
        if (key === 'save') log.push((rest[0] as Uint8Array).slice());
        return value.apply(target, rest);
      };
    },
  });
  return { once, end: () => (over = true) };
}

/** Checks that each sent message has the same encoding after decoding. */
function checkedCodec<M>(codec: Codec<M>, { encodings }: RunRecording): Codec<M> {
  const bytesOf = (message: M, book: Book): Uint8Array => {
    const to = new ByteWriter();
    codec.encode(message, to, book);
    return to.copy();
  };
  return {
    sizeOf: (message) => codec.sizeOf(message),
    encode(message, to, book) {
      const bytes = bytesOf(message, book);
      assert(codec.sizeOf(message) >= bytes.length, 'sizeOf is less than the encoding');
      const from = new ByteReader(bytes);
      const decoded = codec.decode(from, book);
      assert(decoded !== undefined, 'a message of its own is refused');
      assert(from.left === 0, 'a message of its own is not read to its end');
      assert(hex(bytesOf(decoded, book)) === hex(bytes), 'a message does not survive its codec');
      encodings.set(hex(bytes), bytes);
      to.bytes(bytes);
    },
    decode: (from, book) => codec.decode(from, book),
  };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
