import type { Env } from './env.ts';
import type { HostCounters, StreamTrouble } from './host-counters.ts';
import type { Address, Book, NodeId } from './identity.ts';

/** An event from the host itself, rather than from its protocol. */
export type HostEvent =
  /** Inputs that failed the envelope, the decoder or a limit. `count`: since the last report. */
  | {
      readonly type: 'rejected';
      readonly reason: string;
      readonly source: string;
      readonly count: number;
      /** For TLS, the reason reported by OpenSSL. */
      readonly detail?: string;
    }
  /** A handler threw, or the sockets failed: the node has stopped. */
  | { readonly type: 'failed'; readonly error: unknown }
  /** `out`: members that answer packets cannot be reached by stream, or can be reached again. */
  | {
      readonly type: 'streams-blocked';
      readonly blocked: boolean;
      readonly direction: 'in' | 'out';
    }
  /** A dialled connection was accepted, and then closed without data, as a TLS port does. */
  | { readonly type: 'stream-unanswered'; readonly address: Address }
  /** A connection was given up or not dialled. `count`: cases since the last report. */
  | {
      readonly type: 'stream-trouble';
      readonly reason: StreamTrouble;
      readonly address: Address;
      readonly count: number;
    }
  /** Timers ran so late that other members may suspect this node: once, or `count` times in all. */
  | { readonly type: 'loop-blocked'; readonly forMs: number; readonly count?: number }
  /** A node answered at an address of which only the IP and port were known. */
  | { readonly type: 'introduced'; readonly address: Address; readonly nodeId: NodeId }
  /** Records cannot be written, or can be written again. `why`: the cause, for people. */
  | { readonly type: 'saving-blocked'; readonly blocked: boolean; readonly why: string }
  /** The protocol called `stop`. */
  | { readonly type: 'stopped'; readonly reason: string };

/** Runs a protocol. */
export interface Host<P, M, E> {
  readonly book: Book;
  /** Live hosts only. */
  readonly counters?: HostCounters;
  /** Runs a command as a handler, so its effects run after it returns. */
  call<R>(command: (protocol: P, env: Env<M, E>) => R): R;
  /** Adds a listener for both kinds of events. Returns a function that removes it. */
  on(listener: (event: E | HostEvent) => void): () => void;
  /** Starts a new instance with a new nodeId on the same sockets. */
  restart(): void;
  /** A live host resolves once its sockets are closed. A simulated one stops immediately. */
  stop(): Promise<void> | void;
}

/** If a host's timer is later than this, the process was paused or lacked CPU. */
export const LATE_MS = 20;
