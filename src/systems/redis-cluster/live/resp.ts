/** The little of RESP, the protocol of Redis clients, that one command needs. */
import type { TcpExchange } from '../../observe/tcp-exchange.ts';

export interface Reply {
  readonly isError: boolean;
  readonly text: string;
}

type Readable = Pick<TcpExchange, 'read'>;

/** Enough for 1,000 nodes if each of the 16,384 slots is a range of its own that moves. */
const TEXT_BYTES_MAX = 4 * 1024 * 1024;

/** The longest error, about the protected mode, has 1 kB. */
const LINE_BYTES_MAX = 2048;

export function encodeCommands(commands: readonly (readonly string[])[]): Buffer {
  const encodeWord = (word: string): string => `$${Buffer.byteLength(word)}\r\n${word}\r\n`;
  const encode = (words: readonly string[]): string =>
    `*${words.length}\r\n${words.map(encodeWord).join('')}`;
  return Buffer.from(commands.map(encode).join(''));
}

/**
 * Reads a text or an error. Returns undefined for anything else.
 *
 * @throws HearsayError NO_ANSWER
 */
export async function readReply(exchange: Readable): Promise<Reply | undefined> {
  const type = String(await exchange.read(1));
  if (!['+', '-', '$'].includes(type)) return undefined;
  const line = await readLine(exchange);
  if (line === undefined) return undefined;
  if (type !== '$') return { isError: type === '-', text: line };
  const length = /^\d{1,7}$/.test(line) ? Number(line) : Infinity;
  if (length > TEXT_BYTES_MAX) return undefined;
  const text = String(await exchange.read(length));
  const end = String(await exchange.read(2));
  return end === '\r\n' ? { isError: false, text } : undefined;
}

async function readLine(exchange: Readable): Promise<string | undefined> {
  let line = '';
  while (line.length < LINE_BYTES_MAX) {
    line += (await exchange.read(1)).toString('latin1');
    if (line.endsWith('\r\n')) return line.slice(0, -2);
  }
  return undefined;
}
