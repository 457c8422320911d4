import type { HostPort } from '../../../core/index.ts';
import { TcpExchange } from '../../observe/tcp-exchange.ts';
import { encodeStream, StreamDecoder } from './stream-decoder.ts';
import type { ClusterSecrets, MemberlistMessage } from './stream-decoder.ts';

/**
 * Sends a message to a member over a new connection. Resolves with its answer.
 *
 * @throws HearsayError NO_ANSWER, BAD_ANSWER, WRONG_KEY or WRONG_CLUSTER
 */
export async function askMember(
  node: HostPort,
  question: Uint8Array,
  secrets: ClusterSecrets,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<MemberlistMessage> {
  const exchange = await TcpExchange.open(node, timeoutMs, { signal, question: CLOSED_HINT });
  try {
    exchange.write(encodeStream(question, secrets, true));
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

const CLOSED_HINT = 'is it a member of Serf or memberlist, and does the cluster have a label?';
