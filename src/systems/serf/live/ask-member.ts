import type { HostPort } from '../../../core/index.ts';
import { TcpExchange, type ExchangeOptions } from '../../observe/tcp-exchange.ts';
import { encodeStream, StreamDecoder } from './stream-decoder.ts';
import type { ClusterSecrets, MemberlistMessage } from './stream-decoder.ts';

export interface AskOptions extends Omit<ExchangeOptions, 'question'> {
  readonly secrets: ClusterSecrets;
  readonly timeoutMs: number;
  /** True for the transport of Loki, Mimir and Tempo, which sends packets over TCP, too. */
  readonly isDskit?: boolean;
}

/**
 * Sends a message to a member over a new connection. Resolves with its answer.
 *
 * @throws HearsayError NO_ANSWER, BAD_ANSWER, WRONG_KEY or WRONG_CLUSTER
 */
export async function askMember(
  node: HostPort,
  question: Uint8Array,
  { secrets, timeoutMs, isDskit = false, ...options }: AskOptions,
): Promise<MemberlistMessage> {
  const exchange = await TcpExchange.open(node, timeoutMs, { ...options, question: HINT });
  try {
    const kind = isDskit ? [DSKIT_STREAM] : [];
    exchange.write(Buffer.concat([Buffer.from(kind), encodeStream(question, secrets, true)]));
    const decoder = new StreamDecoder(secrets, false);
    for (;;) {
      const part = await exchange.readSome();
      if (part === undefined) throw exchange.closedError();
      const answer = decoder.push(part);
      if (answer !== undefined) return answer;
    }
  } finally {
    exchange.close();
  }
}

/** First byte of a connection that carries a stream and no packet. */
const DSKIT_STREAM = 2;

const HINT = 'is this a Serf or memberlist gossip port, and does it use a label or TLS?';
