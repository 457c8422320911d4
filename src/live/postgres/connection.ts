/** The two ways to reach Postgres: a function of the application, or a connection of hearsay. */
import { resolve } from 'node:path';
import type * as Pg from 'pg';
import { badArgument } from '../../core/arguments.ts';
import { errorText, POOL_TIMEOUT, Problem } from './problem.ts';
import type { PostgresQuery } from './statement.ts';

export interface Connection {
  readonly query: PostgresQuery;
  /** Statement that makes the client drop a read-only connection, as after a switchover. */
  readonly dropIfReadOnly: string;
  /** Prisma's `schema` parameter in the URL. Obeying it would move existing tables. */
  readonly ignoredSchema?: string | undefined;
}

/**
 * A pool of pg drops a connection whose query has failed. Ending the session would convince more
 * clients, but it crashes an application that takes the connection next without an error listener.
 */
export function borrowedConnection(query: PostgresQuery): Connection {
  const fail = `SELECT (CASE WHEN ${IS_READ_ONLY} THEN 'hearsay needs the primary' END)::int`;
  return { query, dropIfReadOnly: fail };
}

/**
 * Connects at the first query, and again after each failure. Nobody has to close it.
 *
 * @param what names the string in an error, which never shows the string itself
 * @throws UsageError BAD_OPTION
 */
export function ownConnection(what: string, text: unknown): Connection {
  const connectionString = typeof text === 'string' ? text.trim() : '';
  checkUrl(what, connectionString);
  let pool: Pg.Pool | undefined;
  return {
    async query(statement, values) {
      pool ??= openPool(connectionString);
      return pool.query(statement, values).catch(throwPlain);
    },
    // A pooler then replaces its connection, too.
    dropIfReadOnly: `SELECT pg_terminate_backend(pg_backend_pid()) WHERE ${IS_READ_ONLY}`,
    ignoredSchema: parameterOf(connectionString, 'schema'),
  };
}

export function isPostgresUrl(text: string): boolean {
  return /^postgres(ql)?:\/\//i.test(text);
}

function checkUrl(what: string, text: string): void {
  if (!isPostgresUrl(text)) throw badArgument(what, `expected ${URL_FORM}`);
  const host = parameterOf(text, 'host') ?? /\/\/(?:[^/?#]*@)?([^/?#]*)/.exec(text)![1]!;
  if (/^[^/]*,/.test(host) && !STRAY_PASSWORD.test(text))
    throw badArgument(
      what,
      'pg does not support multiple hosts: use one host that always points to the primary',
    );
  // The URL of a socket file has no host.
  if (URL.canParse(text.replace('@/', '@host/')) && !STRAY_PASSWORD.test(text)) return;
  const advice = `use ${URL_FORM}, and apply encodeURIComponent to the user and the password`;
  throw badArgument(what, `the URL is malformed: ${advice}`);
}

function parameterOf(url: string, name: string): string | undefined {
  return new URLSearchParams(/\?[^#]*/.exec(url)?.[0]).get(name) || undefined;
}

function openPool(connectionString: string): Pg.Pool {
  const { Client, Pool } = loadPg();
  // The client keeps the time, because PgBouncer refuses `statement_timeout` at the login.
  const config: Pg.PoolConfig = {
    connectionString,
    fallback_application_name: 'hearsay',
    max: 1,
    allowExitOnIdle: true,
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
    idleTimeoutMillis: IDLE_MS,
  };
  let ssl: unknown;
  try {
    ({ ssl } = new Client(config)); // Reads the URL's parameters, and the files they name.
  } catch (error) {
    const what = `pg cannot use the connection string (${errorText(error)})`;
    throw new Problem(what, parameterAdvice(connectionString), { isMisuse: true });
  }
  // pg passes on a value that it doesn't know, and then throws inside a socket listener.
  if (typeof ssl === 'string' && ssl !== '') {
    const advice = 'replace it with `sslmode=verify-full`, or `sslmode=disable` for no TLS';
    throw new Problem('pg does not support the value of `ssl` in the connection string', advice, {
      isMisuse: true,
    });
  }
  return new Pool(config).on('error', () => {}); // The next query reports a lasting failure.
}

function parameterAdvice(url: string): string {
  const ca = parameterOf(url, 'sslrootcert');
  if (ca === 'system')
    return 'remove `sslrootcert=system` and set `sslmode=verify-full` to use the built-in CAs';
  if (ca === undefined && parameterOf(url, 'sslmode') === 'verify-ca')
    return "add `sslrootcert=FILE` with your provider's CA certificate, and check any other files";
  return 'check its parameters, and the files in `sslrootcert`, `sslcert` and `sslkey`';
}

/**
 * Hides the import from bundlers, which would warn or fail for all users without pg. A bundle, or a
 * command that is installed globally, finds the package through the working folder.
 */
function loadPg(): typeof Pg {
  for (const importer of [import.meta.url, resolve('package.json')].filter(Boolean)) {
    try {
      return process.getBuiltinModule('module').createRequire(importer)('pg') as typeof Pg;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  const advice = 'run `npm install pg`, even if your application is bundled';
  throw new Problem('a connection string requires the pg package', advice, { isMisuse: true });
}

/** An error of pg can refer to its client, which has the password. */
function throwPlain({ message, code }: Error & { code?: string }): never {
  // Only statements of hearsay use this pool, so it is Postgres that has made them wait.
  throw Object.assign(new Error(POOL_TIMEOUT.test(message) ? 'timeout expired' : message), {
    code,
  });
}

/** Without a login, because messages hide whatever looks like one. */
export const URL_FORM = 'a URL such as postgres://HOST:5432/DATABASE';
/** pg would take a part of such a password for the host or the database, which errors show. */
const STRAY_PASSWORD = /\/\/[^/?#]*[/?#].*@|[^?&\w]password=|\/\/[^?]*&password=/is;
const IS_READ_ONLY = `current_setting('transaction_read_only')::boolean`;
/** Less than the 5 s that a node waits for its referee, so that the next call can connect again. */
const TIMEOUT_MS = 4000;
/** Outlasts the 2 s between two renewals, and closes the connection soon after `leave()`. */
const IDLE_MS = 4000;
