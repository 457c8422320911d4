/**
 * Table with one row for each process. Rows expire by the clock of the database.
 *
 * Each statement stands alone, so that pooling by transaction works. Parameters and results are
 * text, because clients convert other types in different ways. Errors are explained by asking the
 * database, because clients also differ in where they put its codes.
 */
import { causeText } from '../../cluster/joining/returned-seeds.ts';
import type { SeedsRequest } from '../../cluster/options/seeds-function.ts';
import { badArgument, isObject } from '../../core/arguments.ts';
import { HearsayError, UsageError } from '../../core/index.ts';

/** Runs one statement with the parameters `$1`, `$2`, …. Resolves to the rows, or to `{ rows }`. */
export type PostgresQuery = (text: string, values: string[]) => PromiseLike<unknown>;

export interface ProcessRow {
  readonly id: string;
  readonly address: string;
  /** Name of the machine or container. */
  readonly host: string;
  /** In ms since 1970. */
  readonly expires: string;
}

interface Renewal extends SeedsRequest {
  readonly host: string;
  readonly expiryMs: number;
}

type Flag = 'true' | 'false';

interface ReadRow extends ProcessRow {
  readonly is_replica: Flag;
  readonly is_uncommitted: Flag;
}

interface Facts {
  readonly is_read_only: Flag;
  readonly has_table: Flag;
  readonly has_rights: Flag | null;
  readonly role: string;
}

export class ProcessTable {
  readonly #query: PostgresQuery;
  readonly #name: string;
  /** Quoted, because the name can be a keyword. */
  readonly #table: string;
  /** False at first and after a failure, since a migration or a failover can change anything. */
  #isPrepared = false;

  /** @throws UsageError BAD_OPTION */
  constructor(query: PostgresQuery, name: string) {
    if (typeof name !== 'string' || !TABLE_NAME.test(name)) {
      const advice = 'give table or schema.table, each of up to 63 characters a-z, 0-9 and _';
      throw badArgument('postgresSeeds: table', advice);
    }
    this.#query = query;
    this.#name = name;
    this.#table = `"${name.replace('.', '"."')}"`;
  }

  /**
   * Writes the row of this process, and then reads the rows of its cluster, oldest first. So of two
   * processes that start together, at least one sees the other.
   *
   * @throws HearsayError SEEDS_FAILED
   */
  async renewAndRead(renewal: Renewal): Promise<ProcessRow[]> {
    try {
      if (!this.#isPrepared) await this.#prepare();
      this.#isPrepared = true;
      renewal.signal.throwIfAborted();
      const expires = await this.#renew(renewal);
      renewal.signal.throwIfAborted();
      return await this.#read(renewal, expires);
    } catch (cause) {
      this.#isPrepared = false;
      if (cause instanceof HearsayError) throw cause;
      const text = `seeds: a query of the table ${this.#name} failed (${causeText(cause)})`;
      const advice = 'check that Postgres runs and that the application can connect';
      throw new HearsayError('SEEDS_FAILED', `${text}: ${advice}`, { cause });
    }
  }

  async remove({ cluster, id }: SeedsRequest): Promise<void> {
    const text = `DELETE FROM ${this.#table} WHERE cluster = $1::text AND id = $2::text`;
    await this.#query(text, [cluster, id]);
  }

  async #prepare(): Promise<void> {
    let facts = await this.#readFacts();
    if (facts.is_read_only === 'true') throw failure('the connection is read-only', PRIMARY_ADVICE);
    if (facts.has_table === 'false') facts = await this.#create();
    if (facts.has_rights === 'true') return;
    const grant = `GRANT ${RIGHTS.join(', ')} ON ${this.#name} TO "${facts.role}"`;
    throw misuse(`the role ${facts.role} may not use the table ${this.#name}`, `run ${grant}`);
  }

  /** Of several processes that create the table at once, all but one can get an error. */
  async #create(): Promise<Facts> {
    let why = 'it is missing afterwards';
    try {
      await this.#query(`CREATE TABLE IF NOT EXISTS ${this.#table} ${COLUMNS}`, []);
    } catch (cause) {
      why = causeText(cause);
    }
    const facts = await this.#readFacts();
    if (facts.has_table === 'true') return facts;
    throw misuse(
      `the role ${facts.role} cannot create the table ${this.#name} (${why})`,
      `run CREATE TABLE ${this.#name} ${COLUMNS} in a migration`,
    );
  }

  async #readFacts(): Promise<Facts> {
    const rights = RIGHTS.map((right) => `has_table_privilege(to_regclass($1::text), '${right}')`);
    const [facts] = await this.#rows<Facts>(
      `SELECT current_setting('transaction_read_only')::boolean::text AS is_read_only,
         (to_regclass($1::text) IS NOT NULL)::text AS has_table,
         (${rights.join(' AND ')})::text AS has_rights,
         current_user::text AS role`,
      [this.#table],
    );
    if (facts?.has_table === undefined) throw misuse('`query` gave no row', ROWS_ADVICE);
    return facts;
  }

  /** Also deletes expired rows. Returns the new expiry of the own row, in ms since 1970. */
  async #renew({ cluster, id, address, host, expiryMs }: Renewal): Promise<number> {
    const [row] = await this.#rows<{ expires: string }>(
      `WITH deleted AS (
         DELETE FROM ${this.#table} WHERE (cluster, id) IN (
           SELECT cluster, id FROM ${this.#table}
           WHERE expires_at < now() AND id <> $2::text FOR UPDATE SKIP LOCKED))
       INSERT INTO ${this.#table} AS own (cluster, id, address, host, started_at, expires_at)
       VALUES ($1::text, $2::text, $3::text, $4::text, clock_timestamp(),
         clock_timestamp() + $5::text::interval)
       ON CONFLICT (cluster, id)
       DO UPDATE SET expires_at = greatest(own.expires_at, excluded.expires_at)
       RETURNING ${EXPIRES}`,
      [cluster, id, address, host, `${Math.ceil(expiryMs)} milliseconds`],
    );
    return Number(row?.expires);
  }

  /** Checks that the renewal is committed, because other processes see only that. */
  async #read({ cluster, id }: Renewal, expires: number): Promise<ProcessRow[]> {
    const rows = await this.#rows<ReadRow>(
      `SELECT id, address, host, ${EXPIRES}, pg_is_in_recovery()::text AS is_replica,
         (txid_current_if_assigned() IS NOT NULL)::text AS is_uncommitted
       FROM ${this.#table} WHERE cluster = $1::text AND expires_at > now()
       ORDER BY started_at, id`,
      [cluster],
    );
    const own = rows.find((row) => row.id === id && Number(row.expires) >= expires);
    if (rows[0]?.is_replica === 'true') throw failure('a replica has answered', PRIMARY_ADVICE);
    if (own === undefined) throw failure('a read lacks the last write', PRIMARY_ADVICE);
    if (own.is_uncommitted === 'false') return rows;
    throw failure('`query` runs inside a transaction', 'give it a pool, not a single connection');
  }

  async #rows<Row>(text: string, values: string[]): Promise<Row[]> {
    const result = await this.#query(text, values);
    const rows = isObject(result) && 'rows' in result ? result.rows : result;
    if (Array.isArray(rows)) return rows as Row[];
    throw misuse('`query` gave no rows', ROWS_ADVICE);
  }
}

/** A failover or another connection may help, so a join tries again. */
function failure(what: string, advice: string): HearsayError {
  return new HearsayError('SEEDS_FAILED', `seeds: ${what}: ${advice}`);
}

function misuse(what: string, advice: string): UsageError {
  return new UsageError('SEEDS_FAILED', `seeds: ${what}: ${advice}`);
}

/** Postgres cuts names after 63 bytes, and would fold capitals in the statements of a user. */
const TABLE_NAME = /^(?:[a-z_][a-z\d_]{0,62}\.)?[a-z_][a-z\d_]{0,62}$/;
const COLUMNS =
  '(cluster text, id text, address text NOT NULL, host text NOT NULL, ' +
  'started_at timestamptz NOT NULL, expires_at timestamptz NOT NULL, PRIMARY KEY (cluster, id))';
const RIGHTS = ['SELECT', 'INSERT', 'UPDATE', 'DELETE'];
const EXPIRES = 'floor(extract(epoch FROM expires_at) * 1000)::bigint::text AS expires';
const PRIMARY_ADVICE = 'let `query` use the primary of Postgres, also for reads';
const ROWS_ADVICE = 'return the result of the client, as in (t, v) => pool.query(t, v)';
