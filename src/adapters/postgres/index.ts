/** Lets processes find each other through a table in the application's own Postgres. */
import { hostname } from 'node:os';
import { checkExpiry } from '../../cluster/options/seeds-function.ts';
import type { SeedsFunction, SeedsRequest } from '../../cluster/options/seeds-function.ts';
import { checkFunction, checkOptionNames } from '../../core/arguments.ts';
import { ipOf, isLoopback, UsageError } from '../../core/index.ts';
import { ProcessTable, type PostgresQuery, type ProcessRow } from './process-table.ts';

export interface PostgresSeedsOptions {
  /** `table` or `schema.table`. Created if it is missing. Default: `hearsay_processes`. */
  readonly table?: string | undefined;
  /**
   * Time for which a process stays listed without a renewal, in ms. Locks outlast a slightly
   * shorter outage of the database, and a lost machine can block them for this long.
   * Default: 30,000.
   */
  readonly expiryMs?: number | undefined;
}

/**
 * Returns a value for the option `seeds`. Its list of processes is complete, so locks work.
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
  checkOptionNames('postgresSeeds', options, ['table', 'expiryMs']);
  const { table: name = TABLE, expiryMs = EXPIRY_MS } = options;
  checkExpiry('postgresSeeds', expiryMs);
  const table = new ProcessTable(query, name);
  const host = hostname();
  const seeds = async (request: SeedsRequest): Promise<string[]> =>
    addressesOf(await table.renewAndRead({ ...request, host, expiryMs }), request.id);
  const remove = async (request: SeedsRequest): Promise<void> => table.remove(request);
  return Object.assign(seeds, { expiryMs, remove });
}

/**
 * Returns an address twice if two machines have it, as containers on separate bridges do.
 *
 * A loopback address of another machine would look like a process that has ended, and both sides
 * would grant locks. So the later of two such processes is refused, and the earlier one ignores it.
 *
 * @param rows oldest first
 */
function addressesOf(rows: readonly ProcessRow[], ownId: string): string[] {
  const place = rows.findIndex(({ id }) => id === ownId);
  const own = rows[place]!;
  const isApart = (row: ProcessRow): boolean =>
    row.host !== own.host && [row, own].some(({ address }) => isLoopback(ipOf(address)));
  const earlier = rows.slice(0, place).find(isApart);
  if (earlier !== undefined) {
    throw new UsageError(
      'SEEDS_FAILED',
      `seeds: this node at ${own.address} and the one at ${earlier.address} on ${earlier.host} ` +
        'cannot reach each other: set `bind` beyond loopback, or another `cluster`',
    );
  }
  const reachable = rows.filter((row) => !isApart(row));
  const places = new Map(reachable.map((row) => [`${row.host} ${row.address}`, row.address]));
  const value = reachable.map(({ id, address, expires }) => ({ id, address, version: expires }));
  return Object.defineProperty([...places.values()], 'listEntries', { value });
}

const TABLE = 'hearsay_processes';
/** Outlasts a restart of the database. It equals the wait that DNS needs before a founding. */
const EXPIRY_MS = 30_000;
