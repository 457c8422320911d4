/**
 * Runs one statement.
 *
 * Each statement stands alone, so that pooling by transaction works. Parameters are text, and the
 * result is one text with JSON, because clients convert other types and rename columns.
 */
import { isObject } from '../../core/arguments.ts';
import { PRIMARY_ADVICE, Problem, ReadOnlyProblem, stateOf } from './problem.ts';

/** Runs one statement with the parameters `$1`, `$2`, …. Resolves to the rows, or to `{ rows }`. */
export type PostgresQuery = (text: string, values: string[]) => PromiseLike<unknown>;

export interface Statement<Result> {
  /** What follows `WITH`. It makes the statement a write. */
  readonly writes?: string;
  /** An expression for each field of the result. */
  readonly select: Readonly<Record<keyof Result, string>>;
  readonly values: string[];
}

export interface Clock {
  /** Clock of the database in ms since 1970. */
  readonly wallMs: number;
}

interface Session extends Clock {
  readonly isReplica: boolean;
  /** Time from the start of the transaction to that of the statement. */
  readonly transactionMs: number;
}

/** @throws Problem, or an error of the client */
export async function runStatement<Result>(
  query: PostgresQuery,
  { writes, select, values }: Statement<Result>,
): Promise<Result & Clock> {
  const fields = Object.entries<string>({ ...SESSION, ...(writes && WRITE_SETTINGS), ...select });
  const pairs = fields.map(([name, expression]) => `'${name}', ${expression}`).join(',\n');
  const text = `${writes ? `WITH ${writes}\n` : ''}SELECT json_build_object(${pairs})::text`;
  const sentMs = performance.now();
  const result = parse(await queryUntilSerialized(query, text, values)) as Result & Session;
  if (result.isReplica) throw new ReadOnlyProblem('the query reached a standby', PRIMARY_ADVICE);
  // A transaction that is older than the call belongs to the application, which may roll it back.
  if (result.transactionMs > performance.now() - sentMs + 1) throw insideTransaction();
  return result;
}

export function insideTransaction(): Problem {
  const advice = 'use a pool, not a connection shared with the application';
  return new Problem('`query` runs inside a transaction', advice);
}

/** Returns an expression for a time in whole ms since 1970. */
export function epochMs(time: string): string {
  return `floor(extract(epoch FROM ${time}) * 1000)`;
}

/** With a stricter default than `read committed`, Postgres undoes one of two concurrent writes. */
async function queryUntilSerialized(
  query: PostgresQuery,
  text: string,
  values: string[],
): Promise<unknown> {
  for (let tries = 1; ; tries++) {
    try {
      return await query(text, values);
    } catch (error) {
      if (stateOf(error) !== SERIALIZATION_FAILURE || tries === TRIES_MAX) throw error;
    }
  }
}

function parse(result: unknown): unknown {
  const rows = isObject(result) && 'rows' in result ? result.rows : result;
  const [row]: unknown[] = Array.isArray(rows) ? rows : [];
  const [json]: unknown[] = isObject(row) ? Object.values(row) : [];
  if (typeof json === 'string') return JSON.parse(json);
  const advice = 'return the query result, as in (t, v) => pool.query(t, v)';
  throw new Problem('`query` returned no rows', advice, { isMisuse: true });
}

const SESSION: Statement<Session>['select'] = {
  wallMs: epochMs('clock_timestamp()'),
  isReplica: 'pg_is_in_recovery()',
  transactionMs: 'extract(epoch FROM statement_timestamp() - transaction_timestamp()) * 1000',
};
/** They hold for one transaction, and come before the fields that make Postgres run the write. */
const WRITE_SETTINGS = {
  // A commit that waits for a lost standby keeps its row locked. Each later write would take one
  // more connection of the server, long after its client has given up.
  wait: `CASE WHEN current_setting('lock_timeout') = '0'
    THEN set_config('lock_timeout', '10s', true) END`,
  // Waits for the disk and for synchronous standbys, whatever the default is.
  commit: `CASE WHEN current_setting('synchronous_commit') IN ('off', 'local')
    THEN set_config('synchronous_commit', 'on', true) END`,
};
const SERIALIZATION_FAILURE = '40001';
/** Each failure means that another process has written, so few tries are needed. */
const TRIES_MAX = 10;
