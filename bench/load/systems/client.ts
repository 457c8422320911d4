/** One interface for hearsay and the brokers. Messages travel as JSON. */
import type { ServerOptions } from 'socket.io';
import type { Work } from '../works.ts';

export type SystemName =
  | 'hearsay'
  | 'hearsay-lost'
  | 'released'
  | 'redis'
  | 'nats'
  | 'bare'
  | 'serf'
  | 'memberlist'
  | 'memberlist-uncompressed';

export interface Message {
  /** Index of the sending process. */
  readonly from: number;
  /** Counts the messages of the sender from 0. */
  readonly number: number;
  /** Only if the delay is measured. */
  readonly sentMs: number | undefined;
  readonly text: string;
}

export interface Receiver {
  receive(this: void, message: Message): void;
  receiveGap(this: void, from: number, first: number, last: number): void;
}

/** Sends a message. The sender awaits the result, which for a call is the reply. */
export type Send = (message: Message) => Promise<unknown> | undefined;

export interface ClientOptions {
  readonly system: SystemName;
  readonly work: Work;
  readonly index: number;
  readonly processes: number;
  /** Address of the broker or of a seed. The first member has none. */
  readonly address: string | undefined;
  readonly secret: string;
  /** Folder of the package of hearsay. */
  readonly folder: string;
}

/** The method for a kind of work starts to receive, and returns the function that sends. */
export interface Client extends Partial<
  Record<Exclude<Work['kind'], 'emits'>, (receiver: Receiver) => Promise<Send>>
> {
  /** Address for the next process. */
  readonly address: string;
  socketAdapter?(): Promise<ServerOptions['adapter']>;
  /** Suspicions that a member has raised since its start. */
  suspicions?(): number;
}

/** Messages that a publisher sends to a broker before it waits for the broker. */
export const PIPELINE_MESSAGES = 256;
