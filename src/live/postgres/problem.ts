/** Finds the cause of a failed query, and the advice that fits it. */
import { causeText } from '../../cluster/discovery/returned-seeds.ts';
import { isObject } from '../../core/arguments.ts';
import { codeOf } from '../net/error-code.ts';

/** A failure that has no code yet, because seeds and the referee have different ones. */
export class Problem extends Error {
  /** True if waiting cannot help, so that a join fails at once. */
  readonly isMisuse: boolean;

  constructor(what: string, advice: string, options: { isMisuse?: boolean } = {}) {
    super(`${what}: ${advice}`);
    this.isMisuse = options.isMisuse ?? false;
  }
}

/** The query has succeeded, so the client sees no reason to replace its connection. */
export class ReadOnlyProblem extends Problem {}

/** A pool says this if it is busy, but also if its connections wait for a silent server. */
export const POOL_TIMEOUT =
  /timeout exceeded when trying to connect|Timeout acquiring|Operation timeout|^P2024/;
export const PRIMARY_ADVICE = 'connect to the Postgres primary, even for reads';
export const READ_ONLY_ADVICE =
  'connect to the Postgres primary, without `default_transaction_read_only`';

/** Explains an error of the client. A join tries again, since an operator may be about to help. */
export function toProblem(error: unknown, table: string): Problem {
  if (error instanceof Problem) return error;
  const text = errorText(error);
  const said = `${stateOf(error) ?? codeOf(innermost(error))} ${text}`;
  const [, what, advice] = CAUSES.find(([pattern]) => pattern.test(said)) ?? UNKNOWN;
  return new Problem(`${what.replace('TABLE', () => `the table ${table}`)} (${text})`, advice);
}

/** Returns the SQLSTATE of an error, if it comes from Postgres or a pooler. */
export function stateOf(error: unknown): string | undefined {
  // Prisma 7 has the same code for all failures of a raw query.
  const code = /Raw query failed\. Code: `(\w{5})`/.exec(errorText(error))?.[1];
  return /^(?:\d[\dA-Z]|XX)[\dA-Z]{3}$/.exec(code ?? codeOf(innermost(error)))?.[0];
}

export function errorText(error: unknown): string {
  const inner = innermost(error);
  // Knex puts the whole statement before the cause.
  const afterStatement = inner instanceof Error ? inner.message.split(')::text - ')[1] : undefined;
  return causeText(afterStatement ?? inner);
}

/** Query builders wrap the driver's error as `cause`, `meta` (Prisma) or `parent` (Sequelize). */
function innermost(error: unknown, depth = 0): unknown {
  const { cause, meta, parent }: Partial<Record<'cause' | 'meta' | 'parent', unknown>> = isObject(
    error,
  )
    ? error
    : {};
  const inner = [meta, cause, parent].find((each) => codeOf(each) !== '');
  return inner === undefined || depth === WRAPPERS_MAX ? error : innermost(inner, depth + 1);
}

/** The pattern sees the code, a space and the message. The first match counts. */
type Cause = readonly [pattern: RegExp, what: string, advice: string];

/** Codes count wherever they suffice, because Postgres translates its messages. */
const CAUSES: readonly Cause[] = [
  [
    /^28P01|^08P01 .*authentication failed|client password must be/,
    'Postgres rejected the password',
    "check the connection's user and password",
  ],
  [
    /^28000 .*(no encryption|SSL off)|(SSL|TLS)( connection is)? required|connection is insecure/,
    'Postgres rejected the login without TLS',
    'add `sslmode=verify-full` to the URL, or check the user and pg_hba.conf',
  ],
  [
    /^28000 .*valid client certificate/,
    'Postgres requires a client certificate',
    'add `sslcert=FILE&sslkey=FILE` to the URL',
  ],
  [
    /^28000|^08P01 .*no such user/,
    'Postgres rejected the login',
    "check the connection's user, its TLS setting (`sslmode` in the URL) and pg_hba.conf",
  ],
  [
    /^3D000|^08P01 .*no such database/,
    'the database does not exist',
    'create it, or correct its name in the connection settings',
  ],
  [
    /^53300|^08P01 .*no more connections/,
    'Postgres has no free connections',
    'use smaller pools, or raise the limit named in the message',
  ],
  [
    POOL_TIMEOUT,
    'no connection to Postgres was ready in time',
    'check that Postgres is responding, and that other queries are not exhausting the pool',
  ],
  [
    /after calling end on the pool|^CONNECTION_ENDED|Client was closed/,
    'the application has ended the pool',
    'end it only after leave()',
  ],
  [/^25006/, 'the connection is read-only', READ_ONLY_ADVICE],
  [
    /^25P02/,
    '`query` runs inside a failed transaction',
    'use a pool, not a connection shared with the application',
  ],
  [
    /Query read timeout|^(QUERY_TIMEOUT|CANCEL_UNANSWERED)/,
    'Postgres took too long to answer',
    'check that it and its synchronous standby are running, then check the network and ' +
      'locks on the table',
  ],
  [
    /^(57014|55P03|40001|40P01)/,
    'a query on TABLE took too long',
    'check the load on Postgres, the network, and locks on the table',
  ],
  [/^53/, 'Postgres is out of disk space or memory', 'free up space or memory on the server'],
  [/^42501 .*row-level/, 'a policy hides TABLE', 'turn off row-level security for it'],
  [/^42501/, 'the role is missing a privilege', 'grant it, such as CONNECT on the database'],
  [
    /^(42703|42P10|42804|42809|23502)/,
    'TABLE does not have the columns or keys that hearsay needs',
    'set the `table` option to a different name',
  ],
  [/^54000/, 'a key is too long for TABLE', 'give `cluster` a shorter name'],
  [
    /^(26000|42P05)/,
    'a connection pooler lost a prepared statement',
    'turn off prepared statements in the client',
  ],
  [
    /^(\w*SELF_SIGNED_CERT|UNABLE_TO_GET_ISSUER_CERT|UNABLE_TO_VERIFY_LEAF_SIGNATURE)/,
    'the TLS connection to Postgres failed',
    "download your provider's CA certificate, " +
      'and set `sslmode=verify-full&sslrootcert=FILE` in the URL; if there is none, ' +
      '`sslmode=require&uselibpqcompat=true` encrypts without verifying the server',
  ],
  [
    /^ERR_TLS_CERT_ALTNAME_INVALID/,
    'the TLS connection to Postgres failed',
    "in the URL, use a host name that the server's certificate lists; if there is none, set " +
      '`sslmode=verify-ca&sslrootcert=FILE&uselibpqcompat=true` to verify only the CA ' +
      '(pg 8.15 or later)',
  ],
  [
    /^CERT_(HAS_EXPIRED|NOT_YET_VALID)/,
    'the TLS connection to Postgres failed',
    "check this machine's clock, and renew the server's certificate or the one in `sslrootcert`",
  ],
  [
    /server does not support SSL/,
    'the TLS connection to Postgres failed',
    'pg never falls back to plain text, even if `sslmode` is `prefer`, so enable TLS on the ' +
      'server or set `sslmode=disable` in the URL',
  ],
  [
    /certificate|\bSSL\b|\bTLS\b/,
    'the TLS connection to Postgres failed',
    'check the TLS settings of the client (`sslmode` and `sslrootcert` in the URL)',
  ],
  [
    /^08P01|query_wait_timeout/,
    'a connection pooler rejected the query',
    'check its log, and that it can reach Postgres',
  ],
  [
    /^(08|57P|E[A-Z_]+ |CONNECT|P1001)|Connection terminated|timeout expired|not queryable/,
    'Postgres is down or unreachable',
    'check that it is running, and that the host and port are correct',
  ],
];
const UNKNOWN: Cause = [/^/, 'a query on TABLE failed', 'check the client and the Postgres log'];
/** Ends a cycle of causes. */
const WRAPPERS_MAX = 4;
