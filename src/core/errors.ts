import { withoutSecrets } from './without-secrets.ts';

/**
 * All error codes with their descriptions. Codes are never renamed, so programs can compare them.
 */
export const ERROR_CODES = {
  BAD_OPTION: 'An option is missing, misspelled or out of range.',
  TAGS_TOO_LARGE: 'The tags of a node exceed 1 MiB, or the tags of a query exceed 512 bytes.',
  NAME_TAKEN: 'A live member already has this name. Choose another name.',
  WRONG_CLUSTER: 'The seed belongs to a cluster with another name.',
  WRONG_KEY: 'The seed uses another key.',
  BAD_SECRET: 'A secret is not 32 bytes in base64. Create one with `hearsay keygen`.',
  BAD_KEY: 'The key is unknown, in use or one too many.',
  BAD_IDENTITY: 'The key or certificate of this node is unusable, expired or not trusted.',
  IDENTITY_REFUSED: 'This node and the seed do not accept the identity of each other.',
  NOT_PERMITTED: 'The role of this node does not allow this call.',
  STREAM_BLOCKED:
    'A seed answers by UDP but not by TCP. Open the port for both, or compare the TLS options.',
  JOIN_TIMEOUT: 'No seed answered in time.',
  SEEDS_FAILED: 'The function of `seeds`, or its database, fails, hangs or gives no list of seeds.',
  NO_ANSWER: 'No node of the observed cluster answered in time.',
  BAD_ANSWER: 'A node of the observed cluster sent something that hearsay cannot read.',
  ABORTED: 'The given AbortSignal was aborted.',
  PORT_IN_USE: 'Another process listens on this address.',
  ADDRESS_UNAVAILABLE:
    'This machine does not have the address to bind, or the name to advertise has no address.',
  NOT_LOOPBACK: 'Without a secret, a node may listen beyond loopback only if you allow it.',
  FOLDER_UNUSABLE: 'The folder in which processes find each other is unusable. Set HEARSAY_HOME.',
  NO_SECRET: 'Nodes on several machines need a secret. Set HEARSAY_SECRET.',
  NO_DISCOVERY: 'Nothing says how to find the replicas. Set HEARSAY_REFEREE or HEARSAY_JOIN.',
  NO_PEER_NETWORK: 'Processes on this platform cannot reach each other.',
  SEEDS_UNRESOLVED: 'A warning: the name of the seeds has no address, or its lookup fails.',
  NOT_LISTED: 'A warning: the name of the seeds does not show the address of this node.',
  NOT_RUNNING: 'The node has left or stopped. Call `join()` to start it again.',
  EVICTED: 'An operator has evicted this node.',
  FAILED: 'A file of keys cannot be read, or the node has stopped after an error.',
  SOCKET_TAKEN: 'Another agent uses this control socket.',
  SOCKET_UNUSABLE: 'The control socket cannot be created at this path.',
  NO_SUCH_MEMBER: 'This node knows no member with this name.',
  NO_AGENT: 'No agent answers at this address or control socket.',
  NO_ACCESS: 'The token is missing or wrong, or its role does not allow this request.',
  TOO_MANY_REQUESTS: 'The client sends too many requests or has too many open streams.',
  TIME_STANDS_STILL:
    'A promise of a simulated world was awaited, but `world.run()` is not running.',
  DATA_DIR_TAKEN: 'Another process uses this data directory.',
  DATA_DIR_FOREIGN: 'The data directory belongs to another node or cluster.',
  DATA_DIR_UNUSABLE: 'The data directory cannot be read or written.',
  NO_SUCH_KEY: 'This key of the state or the map has no value.',
  KEY_UNUSABLE:
    'A key of the state or the map must be text of 1 to 256 bytes, of a cache to 1,024.',
  VALUE_UNUSABLE:
    'A value must be a Uint8Array or JSON. JSON has no undefined, NaN or Map, for example.',
  VALUE_TOO_LARGE: 'A value exceeds the size limit of an entry of the state, the map or a cache.',
  DATA_FULL: 'The state of this node, the shared map or the queue of writes is full.',
  QUERY_TOO_LARGE: 'The payload of a query, or an answer to it, exceeds 64 kB.',
  TOO_MANY_QUERIES: 'This node has too many open queries. Wait until one is finished.',
  HANDLER_TAKEN:
    'There is already a handler for queries or messages, or a singleton, of this name.',
  NO_SUCH_TRACE:
    'This node has not recently received a traced event with this publisher and number.',
  BAD_TOPIC: 'A topic must be text of 1 to 128 bytes.',
  EVENT_TOO_LARGE:
    'An event exceeds 1 MiB, or 63 KiB while a member has `tuning.channels` off. Use the map.',
  QUEUE_FULL: 'The send queue is full. Await `drained()` or earlier calls, then try again.',
  MESSAGE_TOO_LARGE:
    'A direct message or its result exceeds 1 MiB, or a message of a design exceeds its packet.',
  MEMBER_UNREACHABLE: 'The receiver of a message has failed, left or restarted.',
  MEMBER_LEAVING: 'The receiver of a message is leaving. Its handler did not run.',
  NO_HANDLER: 'The receiver has no handler for messages with this name.',
  HANDLER_FAILED: 'The handler of a message threw an error.',
  SEND_TIMEOUT: 'No reply to a message arrived in time. Its handler may have run.',
  MESSAGES_MISSED: 'This socket.io server was away for too long, and has missed messages.',
  WRITE_TIMEOUT: 'Too few members, or the disk, confirmed a write in time. The write stays.',
  VOTERS_DIFFER: 'Two calls of `runOnce` in this cluster have different lists of voters.',
  NO_MAJORITY: 'Too few voters replied, so a task of node-cron is skipped.',
  LOCKS_UNAVAILABLE:
    'Locks, and jobs without `voters`, need a referee or a complete list of processes.',
  LOCK_TIMEOUT: 'A lock was not granted in time, or there was no leader to ask.',
  LOCK_LOST: 'The lease of a lock was not renewed, or work ran past `leaseMs` or `holdMsMax`.',
  LOCK_NESTED: 'A lock was taken inside itself, where it would wait for ever.',
  LOCK_RELEASED: 'The handle of a lock was released twice.',
  TOO_MANY_LOCKS: 'The cluster holds 100,000 locks, or 128 with a lease of over a minute.',
  REFEREE_FAILED: 'The referee of the locks is down, slow or read-only, or refuses this process.',
  LOAD_TIMEOUT: 'The loader of a cache has not ended within `timeoutMs`.',
  LOAD_NESTED: 'The loader of a cache asks for its own key, where it would wait for ever.',
  JOB_TOO_OLD: 'The job was due more than 24 hours ago, so its voters have forgotten it.',
} as const;

/** The `code` of a {@link HearsayError}. Codes are never renamed. */
export type ErrorCode = keyof typeof ERROR_CODES;

/** Base class of all hearsay errors. Check its `code`, because messages may change. */
export class HearsayError extends Error {
  /** Name of the error's class. */
  override readonly name: string = 'HearsayError';
  /** Identifies the failure, such as `LOCK_TIMEOUT`. {@link ERROR_CODES} describes each code. */
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(withoutSecrets(message), options);
    this.code = code;
  }
}

/** A mistake in the calling code or the configuration. The message says how to fix it. */
export class UsageError extends HearsayError {
  /** Name of the error's class. */
  override readonly name: string = 'UsageError';
}

/**
 * Gives a HearsayError the stack of `site`. Its own stack has no frame of the application, if a
 * timer or a message has caused it, or if it comes from deep inside the protocol.
 */
export function withStackOf(site: Error, error: unknown): unknown {
  if (!(error instanceof HearsayError)) return error;
  error.stack = site.stack?.replace(/^.*/, () => `${error.name}: ${error.message}`) ?? '';
  return error;
}

export function notRunningError(what: string): HearsayError {
  const text = `${what}: this node does not run: call it after the join and before leave()`;
  return new HearsayError('NOT_RUNNING', text);
}

/** For a call that was accepted, but outlasted the node. */
export function stoppedError(what: string): HearsayError {
  const text = `${what}: this node has left or stopped before the call was complete`;
  return new HearsayError('NOT_RUNNING', `${text}: await such calls before leave()`);
}

/** Bug in this library, never in the calling code or the network. */
export class InvariantError extends Error {
  override readonly name: string = 'InvariantError';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/** Default case of an exhaustive switch. */
export function unreachable(value: never): never {
  throw new InvariantError(`unexpected ${String(value)}`);
}
