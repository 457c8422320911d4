/** Lets processes find each other and decide about locks through the application's own Postgres. */
import type { OwnAnswer, Referee } from '../../cluster/options/referee.ts';
import { checkExpiry, type SeedsFunction } from '../../cluster/options/seeds-function.ts';
import { badArgument, checkFunction, checkOptionNames, isObject } from '../../core/arguments.ts';
import { borrowedConnection, ownConnection, type Connection } from './connection.ts';
import { readRecord, replaceRecord } from './record-row.ts';
import type { PostgresQuery } from './statement.ts';
import { tableSeeds } from './table-seeds.ts';
import { Table, USES, type Use } from './table.ts';

/** Options for {@link postgresReferee}. */
export interface PostgresRefereeOptions {
  /** Table name, as `table` or `schema.table`. Created if missing. Default: `hearsay_processes`. */
  readonly table?: string | undefined;
  /**
   * How long a process stays listed without renewing its entry, in ms. This affects locks only
   * while some processes use `postgresSeeds`. Default: 30,000.
   */
  readonly expiryMs?: number | undefined;
}

/** Options for a {@link postgresReferee} that opens its own connection. */
export interface PostgresConnectionOptions extends PostgresRefereeOptions {
  /** URL of the primary, such as `postgres://app:password@db/shop`. Passing undefined throws. */
  readonly connectionString: string | undefined;
}

/** Options for {@link postgresSeeds}. */
export interface PostgresSeedsOptions {
  /** Table name, as `table` or `schema.table`. Created if missing. Default: `hearsay_processes`. */
  readonly table?: string | undefined;
  /**
   * How long a process stays listed without renewing its entry, in ms. Locks survive a database
   * outage slightly shorter than this, and a lost machine can block them for this long. Default:
   * 30,000.
   */
  readonly expiryMs?: number | undefined;
}

/**
 * Creates a `referee` backed by a Postgres table, which processes use to find each other and to
 * decide which of them grants locks.
 *
 * It opens one connection using the `pg` package, and reconnects if that connection hangs or
 * reaches a standby. Setting `HEARSAY_REFEREE=postgres://…` does the same, and also applies to CLI
 * commands.
 *
 * @example
 * const referee = postgresReferee({ connectionString: process.env.DATABASE_URL });
 * const cluster = await joinCluster({ referee });
 *
 * @throws UsageError BAD_OPTION
 */
export function postgresReferee(options: PostgresConnectionOptions): Referee;
/**
 * Creates a referee that uses your own Postgres client. Use a dedicated pool with timeouts, because
 * in a shared pool your application's queries can take up every connection.
 *
 * @example
 * const referee = postgresReferee((text, values) => pool.query(text, values));
 * const cluster = await joinCluster({ referee });
 *
 * @throws UsageError BAD_OPTION
 */
export function postgresReferee(query: PostgresQuery, options?: PostgresRefereeOptions): Referee;
export function postgresReferee(
  first: PostgresConnectionOptions | PostgresQuery,
  options: PostgresRefereeOptions = {},
): Referee {
  if (typeof first === 'function') return tableReferee(borrowedConnection(first), options);
  if (!isObject(first) || !('connectionString' in first)) {
    throw badArgument(
      'postgresReferee',
      'pass { connectionString }, or a function that runs a query',
    );
  }
  const { connectionString, ...rest } = first;
  const connection = ownConnection('postgresReferee: connectionString', connectionString);
  return tableReferee(connection, { ...rest, ...options });
}

export function tableReferee(
  connection: Connection,
  options: PostgresRefereeOptions = {},
): Referee {
  const { table, expiryMs } = open('referee', connection, options);
  const referee: Referee = {
    async read({ cluster, signal }): Promise<OwnAnswer> {
      const answer = await table.use(signal, async (run) => readRecord(run, cluster));
      return { ...answer, warning: table.warning };
    },
    replace: async ({ cluster, signal, ...change }) =>
      table.use(signal, async (run) => replaceRecord(run, cluster, change)),
  };
  return Object.assign(referee, { seeds: tableSeeds(table, expiryMs, referee) });
}

/**
 * Creates a `seeds` function backed by a Postgres table. The table lists every process, so the
 * processes can vote on locks. `postgresReferee` has fewer requirements and recovers from crashes
 * faster.
 *
 * @example
 * const seeds = postgresSeeds((text, values) => pool.query(text, values));
 * const cluster = await joinCluster({ seeds });
 *
 * @throws UsageError BAD_OPTION
 */
export function postgresSeeds(
  query: PostgresQuery,
  options: PostgresSeedsOptions = {},
): SeedsFunction {
  checkFunction('postgresSeeds', query);
  const { table, expiryMs } = open('seeds', borrowedConnection(query), options);
  return tableSeeds(table, expiryMs);
}

function open(
  use: Use,
  connection: Connection,
  options: PostgresSeedsOptions,
): { table: Table; expiryMs: number } {
  const { caller } = USES[use];
  checkOptionNames(caller, options, ['table', 'expiryMs']);
  const { table = TABLE, expiryMs = EXPIRY_MS } = options;
  checkExpiry(caller, expiryMs);
  return { table: new Table(connection, use, table), expiryMs };
}

const TABLE = 'hearsay_processes';
/** Outlasts a restart of the database. It equals the wait that DNS needs before a founding. */
const EXPIRY_MS = 30_000;
