import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import { HearsayError, type Address, type HostPort } from '../../../core/index.ts';
import { placeText, TcpExchange } from '../../observe/tcp-exchange.ts';
import { AnswerListener } from './answer-listener.ts';
import { encodeFrame } from './frames.ts';
import { decodeAck, encodeEmptySyn } from './gossip-states.ts';
import { ACCEPT_BYTES, decodeAccept, encodeInitiate, MESSAGING_VERSION } from './handshake.ts';
import type { GossipAnswer } from './heartbeats.ts';
import { encodeMessage, Verb, type InternodeMessage } from './messages.ts';

export interface SessionOptions {
  readonly node: HostPort;
  readonly cluster: string;
  /** Address for the answers. Default: the local one of the connection, and any port. */
  readonly advertise: HostPort | undefined;
  readonly tls: ConnectionOptions | undefined;
  readonly signal: AbortSignal;
}

/**
 * Asks one node for the states of all nodes, again and again.
 *
 * Cassandra uses each connection in one direction only. So the node connects to this process to
 * answer, and both connections stay open.
 */
export class GossipSession {
  readonly node: HostPort;
  readonly #cluster: string;
  readonly #exchange: TcpExchange;
  readonly #listener: AnswerListener;
  readonly #events = new EventEmitter<{ answer: [GossipAnswer]; echo: []; error: [Error] }>();
  #partitioners = PARTITIONERS;
  #messages = 0;
  #isOpen = true;
  #hasEcho = false;
  #flaw: HearsayError | undefined;

  private constructor(
    { node, cluster }: SessionOptions,
    exchange: TcpExchange,
    listener: AnswerListener,
  ) {
    this.node = node;
    this.#cluster = cluster;
    this.#exchange = exchange;
    this.#listener = listener;
    this.#events.on('error', () => {
      this.#isOpen = false;
    });
    listener.on('message', (message, from) => this.#receive(message, from));
    void this.#waitForEnd();
  }

  /** @throws HearsayError NO_ANSWER or BAD_ANSWER */
  static async open(options: SessionOptions, timeoutMs: number): Promise<GossipSession> {
    const { node, advertise, tls, signal } = options;
    const question = `is this its \`storage_port\`, and does it ${tls ? 'use' : 'require'} TLS?`;
    const exchange = await TcpExchange.open(node, timeoutMs, { tls, signal, question });
    let listener: AnswerListener | undefined;
    try {
      const { host: ip, port } = advertise ?? { host: exchange.localAddress, port: 0 };
      listener = await AnswerListener.open({ ip, port }, tls);
      exchange.write(encodeInitiate(listener.address));
      await checkAccept(exchange, placeText(node));
      exchange.keepOpen();
      return new GossipSession(options, exchange, listener);
    } catch (error) {
      listener?.close();
      exchange.close();
      throw error;
    }
  }

  /** False if the node has closed the connection. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  get #place(): string {
    return placeText(this.node);
  }

  /** @throws HearsayError NO_ANSWER, BAD_ANSWER or WRONG_CLUSTER */
  async ask(timeoutMs: number): Promise<GossipAnswer> {
    const deadline = performance.now() + timeoutMs;
    for (const partitioner of this.#partitioners) {
      const answer = await this.#askWith(partitioner, deadline - performance.now());
      if (answer === undefined) continue;
      this.#partitioners = [partitioner];
      return answer;
    }
    throw this.#silence();
  }

  close(): void {
    this.#isOpen = false;
    this.#exchange.close();
    this.#listener.close();
  }

  /** Returns undefined if the node runs, but does not answer this question. */
  async #askWith(partitioner: string, timeoutMs: number): Promise<GossipAnswer | undefined> {
    const over = new AbortController();
    const { signal } = over;
    const answer = once(this.#events, 'answer', { signal });
    const echo = once(this.#events, 'echo', { signal });
    this.#send({ verb: Verb.GossipSyn, payload: encodeEmptySyn(this.#cluster, partitioner) });
    if (this.#partitioners.length > 1) {
      this.#send({ verb: Verb.EchoRequest, payload: new Uint8Array(0) });
    }
    try {
      return await Promise.race([
        answer.then(([states]) => states as GossipAnswer),
        echo.then(async () => sleep(AFTER_ECHO_MS, undefined, { signal })),
        sleep(timeoutMs, undefined, { signal }).then(() => {
          throw this.#silence();
        }),
      ]);
    } finally {
      over.abort();
    }
  }

  #send(message: InternodeMessage): void {
    const payload = encodeMessage(message, ++this.#messages, Date.now());
    this.#exchange.write(encodeFrame({ isSelfContained: true, payload }));
  }

  #receive({ verb, payload }: InternodeMessage, from: Address): void {
    if (verb === Verb.EchoReply) {
      this.#hasEcho = true;
      this.#events.emit('echo');
    }
    if (verb !== Verb.GossipAck) return;
    const states = decodeAck(payload);
    // The list contains the node itself. Its heartbeat serves as the clock.
    const isValid = states?.some(({ address }) => address === from) === true;
    if (isValid) this.#events.emit('answer', { from, states });
    else this.#flaw = new HearsayError('BAD_ANSWER', `${this.#place} sent an invalid member list`);
  }

  /** The node sends nothing over this connection after the handshake, but it can close it. */
  async #waitForEnd(): Promise<void> {
    let failure = new HearsayError('NO_ANSWER', `${this.#place} closed the connection`);
    try {
      await this.#exchange.readSome();
    } catch (error) {
      failure = error as HearsayError;
    }
    this.#events.emit('error', failure);
  }

  /** Explains why no answer came. */
  #silence(): HearsayError {
    const flaw = this.#flaw ?? this.#listener.flaw;
    if (flaw !== undefined) return flaw;
    if (this.#partitioners.length === 1) {
      return new HearsayError('NO_ANSWER', `${this.#place} has stopped responding`);
    }
    if (this.#hasEcho) {
      const text = `${this.#place} is running, but does not respond for cluster "${this.#cluster}"`;
      const advice = 'pass its `cluster_name` as `cluster`, or wait until it has started';
      return new HearsayError('WRONG_CLUSTER', `${text}: ${advice}`);
    }
    const text = `${this.#place} did not connect back to ${this.#listener.address}`;
    const advice = 'set `advertise` to an address that it can reach';
    return new HearsayError('NO_ANSWER', `${text}: ${advice}`);
  }
}

/** @throws HearsayError NO_ANSWER or BAD_ANSWER */
async function checkAccept(exchange: TcpExchange, place: string): Promise<void> {
  const start = await exchange.read(4); // Cassandra 3 sends no more.
  const versionMax = start.readUInt32BE();
  if (versionMax > 0xff) {
    const text = `${place} does not speak Cassandra's protocol: use its \`storage_port\``;
    throw new HearsayError('BAD_ANSWER', text);
  }
  if (versionMax < MESSAGING_VERSION) {
    throw new HearsayError('BAD_ANSWER', `${place} is older than Cassandra 4.0`);
  }
  const accept = decodeAccept(Buffer.concat([start, await exchange.read(ACCEPT_BYTES - 4)]));
  if (accept?.version === MESSAGING_VERSION) return;
  const why = accept === undefined ? 'sent invalid data' : 'is newer than hearsay supports';
  throw new HearsayError('BAD_ANSWER', `${place} ${why}`);
}

/** The second and third one are from the time before Cassandra 1.2. */
const PARTITIONERS = ['Murmur3Partitioner', 'RandomPartitioner', 'ByteOrderedPartitioner'];

/** An echo overtakes only an answer that is so large that it comes over another connection. */
const AFTER_ECHO_MS = 1000;
