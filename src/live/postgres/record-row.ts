/**
 * The record of a referee as a row in the table of the processes, so that it needs no migration.
 *
 * `cluster` is a fixed word and `id` the name of the cluster, so no list of processes has the row.
 * `address` is the version, `host` the text, and `started_at` the time of the last write. The row
 * never expires. A write changes no indexed column.
 */
import { randomUUID } from 'node:crypto';
import type { RefereeAnswer, RefereeChange, RefereeRecord } from '../../cluster/options/referee.ts';
import type { Run } from './table.ts';

/** Value of the column `cluster`, in SQL. */
export const RECORDS = `'hearsay:referee'`;

export async function readRecord(run: Run, cluster: string): Promise<RefereeAnswer> {
  const { row, wallMs } = await run<{ row: RefereeRecord | null }>((table) => ({
    select: {
      row: `(SELECT json_build_object('version', address, 'text', host) FROM ${table}
        WHERE cluster = ${RECORDS} AND id = $1::text)`,
    },
    values: [cluster],
  }));
  return { record: row ? { version: row.version, text: fromAscii(row.text) } : undefined, wallMs };
}

export async function replaceRecord(
  run: Run,
  cluster: string,
  { version: old, text }: RefereeChange,
): Promise<RefereeAnswer> {
  // A counter would repeat itself after a deletion or a restore.
  const version = randomUUID();
  const { isStored, wallMs } = await run<{ isStored: boolean }>((table) => ({
    writes: `stored AS (${old === undefined ? insert(table) : update(table)} RETURNING 1)`,
    select: { isStored: 'EXISTS (SELECT FROM stored)' },
    values: [cluster, version, toAscii(text), ...(old === undefined ? [] : [old])],
  }));
  return { record: isStored ? { version, text } : undefined, wallMs };
}

/** Some clients cannot read the time `infinity`. */
function insert(table: string): string {
  return `INSERT INTO ${table} (cluster, id, address, host, started_at, expires_at)
    VALUES (${RECORDS}, $1::text, $2::text, $3::text, now(), '9999-01-01')
    ON CONFLICT (cluster, id) DO NOTHING`;
}

/** An update that has waited for another one tests its condition again. */
function update(table: string): string {
  return `UPDATE ${table} SET address = $2::text, host = $3::text, started_at = now()
    WHERE cluster = ${RECORDS} AND id = $1::text AND address = $4::text`;
}

/** One lock name that the encoding of the database lacks would otherwise stop all writes. */
function toAscii(text: string): string {
  return text.replaceAll(
    /[^ -~]|%/g,
    (unit) => `%${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function fromAscii(text: string): string {
  return text.replaceAll(/%([\da-f]{4})/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
