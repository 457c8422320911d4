import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { HearsayError, type ErrorCode } from '../../../core/index.ts';
import { nodeTls } from '../../../live/net/secure-context.ts';
import type { ReaderOptions } from '../../observe/reader-options.ts';
import { placeText, TcpExchange } from '../../observe/tcp-exchange.ts';
import { parseClusterView, type ClusterView, type Contact } from './cluster-view.ts';
import { encodeCommands, readReply } from './resp.ts';

export interface AskNodeOptions extends Pick<ReaderOptions, 'username' | 'password' | 'tls'> {
  readonly timeoutMs: number;
  /** Closes the connection. */
  readonly signal: AbortSignal;
}

/**
 * Asks a node for its member list.
 *
 * It uses the port for clients, because a ping on the cluster bus can change the address that a
 * node has of itself.
 *
 * @throws HearsayError NO_ANSWER, BAD_ANSWER or WRONG_KEY
 */
export async function askNode(contact: Contact, options: AskNodeOptions): Promise<ClusterView> {
  const { signal, timeoutMs } = options;
  const place = placeText(contact.to);
  const tls = tlsTo(contact, options.tls);
  const question = `is this its client port, ${tls === undefined ? 'without' : 'with'} TLS?`;
  const exchange = await TcpExchange.open(contact.to, timeoutMs, { signal, tls, question });
  try {
    const view = parseClusterView(await listNodes(exchange, place, options), contact.to);
    if (view === undefined) {
      const text = `${place} does not appear to be a Redis Cluster node: ${question}`;
      throw new HearsayError('BAD_ANSWER', text);
    }
    if (contact.id === undefined || contact.id === view.from) return view;
    throw new HearsayError('BAD_ANSWER', `a different node now answers at ${place}`);
  } finally {
    exchange.close();
  }
}

async function listNodes(
  exchange: TcpExchange,
  place: string,
  { username, password }: AskNodeOptions,
): Promise<string> {
  const login = password === undefined ? [] : [['AUTH', username ?? [], password].flat()];
  // One write: after a node has refused the first one and closed, a second one would hide why.
  exchange.write(encodeCommands([...login, ['CLUSTER', 'NODES']]));
  // A node without a password refuses AUTH with an unknown error, and answers the next command.
  if (password !== undefined) await readText(exchange, place);
  return readText(exchange, place);
}

/**
 * Returns an empty text instead of an unknown error, and of a reply that is not from Redis.
 *
 * @throws HearsayError for a known error
 */
async function readText(exchange: TcpExchange, place: string): Promise<string> {
  const reply = await readReply(exchange);
  if (reply?.isError !== true) return reply?.text ?? '';
  const refusal = refusalOf(place, reply.text);
  if (refusal !== undefined) throw refusal;
  return '';
}

/** The certificate must be for the address or for the host name that the node announces. */
function tlsTo(
  { to, hostName }: Contact,
  tls: ConnectionOptions | undefined,
): ConnectionOptions | undefined {
  if (tls?.servername !== undefined || hostName === '' || isIP(hostName) > 0) return tls;
  return (
    tls && {
      ...tls,
      servername: hostName,
      checkServerIdentity: (name, certificate) =>
        nodeTls().checkServerIdentity(name, certificate) &&
        nodeTls().checkServerIdentity(to.host, certificate),
    }
  );
}

/**
 * Says what to do about an error reply of Redis. Returns undefined for an unknown one. It never
 * quotes the reply, which can contain the password.
 */
function refusalOf(place: string, reply: string): HearsayError | undefined {
  const found = REFUSALS.find(([pattern]) => pattern.test(reply));
  return found && new HearsayError(found[1], `${place} ${found[2]}`);
}

const WRONG_LOGIN = 'rejected this `username` or `password`';

const REFUSALS: readonly (readonly [pattern: RegExp, code: ErrorCode, text: string])[] = [
  [
    /^NOAUTH /,
    'WRONG_KEY',
    'needs a password: set `password`, and `username` if it uses ACL users',
  ],
  [/^WRONGPASS /, 'WRONG_KEY', WRONG_LOGIN],
  [/^ERR invalid password/, 'WRONG_KEY', WRONG_LOGIN], // Redis 5 and older.
  [
    /^ERR wrong number of arguments for 'auth'/,
    'WRONG_KEY',
    'is older than Redis 6 and does not support users: leave out `username`',
  ],
  [
    /^NOPERM /,
    'WRONG_KEY',
    'does not let this user list the nodes: run `ACL SETUSER <user> +cluster|nodes` on each node',
  ],
  [
    /^DENIED /,
    'WRONG_KEY',
    'accepts only local clients (protected mode): set a password on each node',
  ],
  [/^LOADING /, 'NO_ANSWER', 'is still loading its data: try again later'],
  [/^BUSY /, 'NO_ANSWER', 'is busy with a script: try again later'],
  [
    /^ERR unknown command .cluster/i,
    'BAD_ANSWER',
    'has no CLUSTER command: use a cluster node, not a Sentinel or proxy',
  ],
  [/^ERR max number of clients/, 'NO_ANSWER', 'has too many clients: raise its `maxclients`'],
  [
    /^ERR This instance has cluster support disabled/,
    'BAD_ANSWER',
    'is a standalone Redis server: use a node that runs with `cluster-enabled yes`',
  ],
];
