/** The tokens that every system streams, and what its client has to offer. */
import { setTimeout as sleep } from 'node:timers/promises';
import { nowMs } from '../support/steps.ts';

export interface Prompt {
  readonly count: number;
  /** Without it, the tokens come in a burst. */
  readonly pace?: { readonly firstMs: number; readonly gapMs: number };
}

export interface Token {
  readonly index: number;
  readonly text: string;
  /** Only slow tokens have it. */
  readonly madeMs?: number;
}

/** Resolves at the end of the stream. */
export type Read = (prompt: Prompt, receive: (token: Token) => void) => Promise<void>;

export interface ClientOptions {
  /** Of the broker or the producer. */
  readonly address: string | undefined;
  readonly secret: string;
}

export interface Client {
  /** Resolves to the address for the reader. */
  produce(options: ClientOptions): Promise<string>;
  connect(options: ClientOptions): Promise<Read>;
}

export const STREAMS_MAX = 50;
export const STREAM_MS_MAX = 60_000;

/** A burst has no promises, because nats.js only batches what is published without an `await`. */
export function* tokensOf({ count, pace }: Prompt): Iterable<Token | Promise<Token>> {
  const beginMs = nowMs();
  for (let index = 0; index < count; index++) {
    if (pace === undefined) yield { index, text: TEXT };
    else yield slowToken(index, beginMs + pace.firstMs + index * pace.gapMs);
  }
}

async function slowToken(index: number, dueMs: number): Promise<Token> {
  await sleep(Math.max(1, Math.round(dueMs - nowMs())));
  return { index, text: TEXT, madeMs: nowMs() };
}

const TEXT = ' token';
