/** Payloads and answers above 1 kB. They take the channel. */
import type { Peer } from '../../core/index.ts';
import type { Channels } from '../channel/protocol.ts';
import type { Delivery } from '../channel/waiting.ts';
import { encodeError } from '../kit/handlers.ts';
import type { QueryEnv } from './env.ts';
import { QUERY_BYTES_MAX, type QueryAnswer, type QueryId, type QueryMessage } from './messages.ts';

/** Repeats the message of a task only after the channel has delivered or dropped the last one. */
export class LargeSends<Task extends { readonly expiresMs: number }> {
  readonly #channels: Channels;
  readonly #last = new Map<Task, { readonly delivery: Delivery; readonly sinceMs: number }>();

  constructor(channels: Channels) {
    this.#channels = channels;
  }

  send(env: QueryEnv, task: Task, to: Peer, message: QueryMessage): 'no-tcp' | 'sent' | 'wait' {
    const { isBlocked } = this.#channels.statusOf(to);
    if (this.#last.get(task)?.delivery.isPast !== false) {
      const delivery = this.#channels.send(env, to, message, task.expiresMs);
      this.#last.set(task, { delivery, sinceMs: env.now });
    }
    const { delivery, sinceMs } = this.#last.get(task)!;
    if (delivery.state === 'admitted') return 'sent';
    // TCP also looks blocked after two lost handshakes, and just after a firewall has opened.
    const waitMs = Math.min(TCP_WAIT_MS_MAX, TCP_WAIT_SHARE * (task.expiresMs - sinceMs));
    if (!isBlocked || env.now < sinceMs + waitMs) return 'wait';
    this.forget(task);
    return 'no-tcp';
  }

  forget(task: Task): void {
    this.#last.get(task)?.delivery.cancel();
    this.#last.delete(task);
  }
}

export function isLarge(value: Uint8Array): boolean {
  return value.length > QUERY_BYTES_MAX;
}

/** Returns the reply that says why a large payload or answer does not reach the member `to`. */
export function refusalOf(id: QueryId, to: string): QueryAnswer {
  const text = `${to} can receive at most ${QUERY_BYTES_MAX - 1} bytes, because ${NO_TCP}`;
  return { type: 'query-answer', id, outcome: 'too-large', value: encodeError(text) };
}

/** Part of its time for which a task waits for TCP. The rest is for the refusal to arrive. */
const TCP_WAIT_SHARE = 2 / 3;
/** TCP repeats a handshake four times within this time. */
const TCP_WAIT_MS_MAX = 30_000;

const NO_TCP = 'it is reachable only over UDP: allow TCP between members, or send less data';
