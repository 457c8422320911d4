/** One row for each process. Rows expire by the clock of the database. */
import { OPTION_DEFAULTS } from '../../cluster/options/join-cluster-options.ts';
import { PRIMARY_ADVICE, Problem } from './problem.ts';
import { RECORDS } from './record-row.ts';
import { epochMs, insideTransaction, type Statement } from './statement.ts';
import type { Run } from './table.ts';

export interface ProcessRow {
  readonly id: string;
  readonly address: string;
  /** Name of the machine or container. */
  readonly host: string;
  /** In ms since 1970. */
  readonly expiresMs: number;
}

export interface Renewal extends Omit<ProcessRow, 'expiresMs'> {
  readonly cluster: string;
  readonly expiryMs: number;
}

export interface Listing {
  /** Oldest first. They include the row of this process. */
  readonly rows: readonly ProcessRow[];
  /** Another cluster that uses the table now, if it or this cluster has the default name. */
  readonly neighbour: string | null;
  /** True if a referee has ever run for this cluster. */
  readonly hasRecord: boolean;
}

/**
 * Writes the row of this process, and then reads the rows of its cluster. So of two processes that
 * start together, at least one sees the other.
 */
export async function renewAndRead(run: Run, renewal: Renewal): Promise<Listing> {
  const { cluster, id, address, host, expiryMs } = renewal;
  const { expiresMs } = await run<{ expiresMs: number }>((table) => ({
    writes: renewalOf(table),
    select: { expiresMs: `(SELECT ${epochMs('expires_at')} FROM renewed)` },
    values: [cluster, id, address, host, `${Math.ceil(expiryMs)} milliseconds`],
  }));
  // Other processes see the renewal only once it is committed.
  const read = await run<Listing & { isUncommitted: boolean }>((table) => ({
    select: { ...listingOf(table), isUncommitted: 'txid_current_if_assigned() IS NOT NULL' },
    values: [cluster],
  }));
  if (read.isUncommitted) throw insideTransaction();
  if (read.rows.some((row) => row.id === id && row.expiresMs >= expiresMs)) return read;
  throw new Problem('a read returned stale data', PRIMARY_ADVICE);
}

export async function removeRow(run: Run, cluster: string, id: string): Promise<void> {
  await run((table) => ({
    writes: `deleted AS (DELETE FROM ${table} WHERE cluster = $1::text AND id = $2::text)`,
    select: {},
    values: [cluster, id],
  }));
}

/** Also deletes expired rows. */
function renewalOf(table: string): string {
  return `deleted AS (
      DELETE FROM ${table} WHERE (cluster, id) IN (
        SELECT cluster, id FROM ${table}
        WHERE expires_at < now() AND id <> $2::text FOR UPDATE SKIP LOCKED)),
    renewed AS (
      INSERT INTO ${table} AS own (cluster, id, address, host, started_at, expires_at)
      VALUES ($1::text, $2::text, $3::text, $4::text, clock_timestamp(),
        clock_timestamp() + $5::text::interval)
      ON CONFLICT (cluster, id)
      DO UPDATE SET expires_at = greatest(own.expires_at, excluded.expires_at)
      RETURNING expires_at)`;
}

/** Nodes with `name`, a referee and seeds of their own have no rows, only their record. */
function listingOf(table: string): Statement<Listing>['select'] {
  return {
    rows: `ARRAY(
      SELECT json_build_object(
        'id', id, 'address', address, 'host', host, 'expiresMs', ${epochMs('expires_at')})
      FROM ${table} WHERE cluster = $1::text AND expires_at > now() ORDER BY started_at, id)`,
    neighbour: `(SELECT min(name) FROM (
        SELECT cluster FROM ${table} WHERE cluster <> ${RECORDS} AND expires_at > now()
        UNION ALL
        SELECT id FROM ${table} WHERE cluster = ${RECORDS} AND started_at > now() - interval '10s'
      ) AS clusters (name)
      WHERE name <> $1::text AND '${OPTION_DEFAULTS.cluster}' IN (name, $1::text))`,
    hasRecord: `EXISTS (SELECT FROM ${table} WHERE cluster = ${RECORDS} AND id = $1::text)`,
  };
}
