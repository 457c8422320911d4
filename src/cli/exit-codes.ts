import type { ErrorCode } from '../core/index.ts';

/** Exit codes of the program. Scripts depend on the numbers. */
export const ExitCode = {
  Ok: 0,
  Failed: 1,
  Usage: 2,
  NoAgent: 3,
  Evicted: 4,
  NameTaken: 5,
  PortInUse: 6,
  NotJoined: 7,
  SocketTaken: 8,
  DataDirTaken: 9,
  DataDirUnusable: 10,
  NoAnswer: 11,
  AnswersMissing: 12,
  LockTaken: 13,
  LockLost: 14,
  /** Like shells, for the command of `hearsay lock`. */
  CommandUnusable: 126,
  CommandMissing: 127,
} as const;

/** Shown by `--help`. */
export const EXIT_CODES_HELP = `
Exit codes:
  0  success
  1  failed; the message gives the reason
  2  invalid option, argument or configuration
  3  no daemon is responding on the control socket
  4  the daemon was evicted by an operator
  5  another live member has this name
  6  the --bind address is in use or does not belong to this machine
  7  no node is reachable or usable (TCP blocked, or wrong cluster or key)
  8  another daemon is using the control socket
  9  another process is using the data directory
  10 the data directory cannot be read or written
  11 no member answered the query
  12 some members answered the query, but not all that have a handler for it
  13 the lock was taken, or not granted in time
  14 the lock was lost, and its command was stopped`;

/** Maps an error code of the library to an exit code. */
export function exitCodeOf(code: ErrorCode | undefined): number {
  // An agent of a later release can send a code that this program does not know.
  return (code && EXIT_CODE_BY_ERROR[code]) ?? ExitCode.Failed;
}

const EXIT_CODE_BY_ERROR: Readonly<Record<ErrorCode, number>> = {
  BAD_OPTION: ExitCode.Usage,
  TAGS_TOO_LARGE: ExitCode.Usage,
  NOT_LOOPBACK: ExitCode.Usage,
  NO_SECRET: ExitCode.Usage,
  NO_DISCOVERY: ExitCode.Usage,
  NO_PEER_NETWORK: ExitCode.Usage,
  BAD_SECRET: ExitCode.Usage,
  BAD_KEY: ExitCode.Usage,
  BAD_IDENTITY: ExitCode.Usage,
  SOCKET_UNUSABLE: ExitCode.Usage,
  DATA_DIR_FOREIGN: ExitCode.Usage,
  QUERY_TOO_LARGE: ExitCode.Usage,
  HANDLER_TAKEN: ExitCode.Usage,
  KEY_UNUSABLE: ExitCode.Usage,
  VALUE_TOO_LARGE: ExitCode.Usage,
  VALUE_UNUSABLE: ExitCode.Usage,
  BAD_TOPIC: ExitCode.Usage,
  EVENT_TOO_LARGE: ExitCode.Usage,
  VOTERS_DIFFER: ExitCode.Usage,
  JOB_TOO_OLD: ExitCode.Usage,
  LOCKS_UNAVAILABLE: ExitCode.Usage,
  LOCK_NESTED: ExitCode.Usage,
  LOCK_RELEASED: ExitCode.Usage,
  LOAD_NESTED: ExitCode.Usage,
  NO_AGENT: ExitCode.NoAgent,
  EVICTED: ExitCode.Evicted,
  NAME_TAKEN: ExitCode.NameTaken,
  PORT_IN_USE: ExitCode.PortInUse,
  ADDRESS_UNAVAILABLE: ExitCode.PortInUse,
  JOIN_TIMEOUT: ExitCode.NotJoined,
  SEEDS_UNRESOLVED: ExitCode.NotJoined,
  NOT_LISTED: ExitCode.NotJoined,
  SEEDS_FAILED: ExitCode.NotJoined,
  STREAM_BLOCKED: ExitCode.NotJoined,
  WRONG_CLUSTER: ExitCode.NotJoined,
  WRONG_KEY: ExitCode.NotJoined,
  IDENTITY_REFUSED: ExitCode.NotJoined,
  NO_ANSWER: ExitCode.NotJoined,
  BAD_ANSWER: ExitCode.NotJoined,
  SOCKET_TAKEN: ExitCode.SocketTaken,
  DATA_DIR_TAKEN: ExitCode.DataDirTaken,
  DATA_DIR_UNUSABLE: ExitCode.DataDirUnusable,
  LOCK_TIMEOUT: ExitCode.LockTaken,
  LOCK_LOST: ExitCode.LockLost,
  FOLDER_UNUSABLE: ExitCode.Failed,
  REFEREE_FAILED: ExitCode.Failed,
  TOO_MANY_LOCKS: ExitCode.Failed,
  ABORTED: ExitCode.Failed,
  NO_ACCESS: ExitCode.Failed,
  NOT_PERMITTED: ExitCode.Failed,
  TOO_MANY_REQUESTS: ExitCode.Failed,
  NOT_RUNNING: ExitCode.Failed,
  FAILED: ExitCode.Failed,
  TIME_STANDS_STILL: ExitCode.Failed,
  MESSAGE_TOO_LARGE: ExitCode.Failed,
  TOO_MANY_QUERIES: ExitCode.Failed,
  NO_SUCH_MEMBER: ExitCode.Failed,
  NO_SUCH_KEY: ExitCode.Failed,
  DATA_FULL: ExitCode.Failed,
  QUEUE_FULL: ExitCode.Failed,
  NO_SUCH_TRACE: ExitCode.Failed,
  MEMBER_UNREACHABLE: ExitCode.Failed,
  MEMBER_LEAVING: ExitCode.Failed,
  NO_HANDLER: ExitCode.Failed,
  HANDLER_FAILED: ExitCode.Failed,
  RESULT_DROPPED: ExitCode.Failed,
  SEND_TIMEOUT: ExitCode.Failed,
  LOAD_TIMEOUT: ExitCode.Failed,
  MESSAGES_MISSED: ExitCode.Failed,
  VIEW_INCOMPLETE: ExitCode.Failed,
  MAP_UNAVAILABLE: ExitCode.Failed,
  WRITE_TIMEOUT: ExitCode.Failed,
  WRITE_UNCONFIRMED: ExitCode.Failed,
  NO_MAJORITY: ExitCode.Failed,
};

/** For commands that run until Ctrl-C, which is then no failure. */
export function exitOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => process.exit(ExitCode.Ok));
  }
}
