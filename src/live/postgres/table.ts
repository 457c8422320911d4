/**
 * The one table of this adapter: finds or creates it, and checks the rights of the role.
 *
 * A name without a schema is looked up in the `search_path` once. Statements then name the schema,
 * because the application can change the path of a connection.
 */
import { badArgument } from '../../core/arguments.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import type { Connection } from './connection.ts';
import {
  errorText,
  Problem,
  READ_ONLY_ADVICE,
  ReadOnlyProblem,
  stateOf,
  toProblem,
} from './problem.ts';
import { runStatement, type Clock, type PostgresQuery, type Statement } from './statement.ts';

/** The option for which the table is used. */
export type Use = 'seeds' | 'referee';

/** Runs a statement. The argument of `make` is the name of the table, as SQL needs it. */
export type Run = <Result>(make: (table: string) => Statement<Result>) => Promise<Result & Clock>;

/** Names are quoted where SQL needs it. */
interface Facts {
  readonly role: string;
  readonly isReadOnly: boolean;
  /** Schemas of the `search_path` that exist, and that the role may use. */
  readonly path: readonly string[];
  /** Those of the path, the one of the option, and all that have a table of this name. */
  readonly schemas: readonly Schema[];
}

interface Schema {
  readonly name: string;
  readonly sqlName: string;
  readonly hasUsage: boolean;
  readonly hasTable: boolean;
  readonly hasRights: boolean | null;
}

export class Table {
  readonly #query: PostgresQuery;
  readonly #dropIfReadOnly: string;
  readonly #use: Use;
  /** Undefined if the `search_path` decides. */
  readonly #givenSchema: string | undefined;
  readonly #ignoredSchema: string | undefined;
  readonly #name: string;
  #schema: Schema | undefined;
  /** False at first and after a failure, since a migration or a failover can change anything. */
  #isPrepared = false;
  #warning: string | undefined;

  /** @throws UsageError BAD_OPTION */
  constructor({ query, dropIfReadOnly, ignoredSchema }: Connection, use: Use, name: string) {
    const [, plain, quoted, table] = (typeof name === 'string' && TABLE_NAME.exec(name)) || [];
    if (table === undefined) {
      const advice = 'expected table or schema.table, each up to 63 characters from a-z, 0-9 and _';
      throw badArgument(`${USES[use].caller}: table`, advice);
    }
    this.#query = query;
    this.#dropIfReadOnly = dropIfReadOnly;
    this.#use = use;
    this.#givenSchema = plain ?? quoted;
    this.#ignoredSchema = this.#givenSchema === undefined ? ignoredSchema : undefined;
    this.#name = table;
  }

  /** Set if another schema has a table of this name, or if the URL names another schema. */
  get warning(): string | undefined {
    return this.#warning;
  }

  /**
   * Runs `work` once the table is ready, and again if the table or a right to it has gone.
   *
   * @throws HearsayError SEEDS_FAILED or REFEREE_FAILED
   */
  async use<T>(signal: AbortSignal, work: (run: Run) => Promise<T>): Promise<T> {
    const run: Run = async (make) => {
      if (!this.#isPrepared) await this.#prepare();
      signal.throwIfAborted();
      return runStatement(this.#query, make(this.#sqlName(this.#schema!)));
    };
    try {
      return await work(run).catch(async (error: unknown) => {
        const state = stateOf(error);
        if (state !== UNDEFINED_TABLE && state !== INSUFFICIENT_PRIVILEGE) throw error;
        this.#isPrepared = false;
        return work(run);
      });
    } catch (cause) {
      if (signal.aborted && cause === signal.reason) throw cause;
      this.#isPrepared = false;
      if (cause instanceof ReadOnlyProblem) await this.#dropConnection();
      const { message, isMisuse } = toProblem(cause, this.#name);
      const Kind = isMisuse ? UsageError : HearsayError;
      throw new Kind(USES[this.#use].code, `${this.#use}: ${printable(message)}`, { cause });
    }
  }

  /** The name of the database may lead to a new primary, but an open connection stays. */
  async #dropConnection(): Promise<void> {
    try {
      await this.#query(this.#dropIfReadOnly, []);
    } catch {
      // The statement works by failing.
    }
  }

  async #prepare(): Promise<void> {
    let facts = await this.#readFacts();
    if (facts.isReadOnly)
      throw new ReadOnlyProblem('the connection is read-only', READ_ONLY_ADVICE);
    if (!this.#choose(facts).hasTable) facts = await this.#create(facts);
    const schema = this.#choose(facts);
    const table = this.#sqlName(schema);
    if (!schema.hasRights) {
      const grant = `GRANT ${RIGHTS.join(', ')} ON ${table} TO ${facts.role}`;
      throw misuse(
        `the role ${facts.role} may not use the table ${table}`,
        `run ${grant}`,
        this.#ignoredSchemaText(schema),
      );
    }
    const [twin] = this.#twins(facts, schema);
    const warning = twin
      ? `the search_path resolves to ${table}, but the schema ${twin.sqlName} has ` +
        'a table of the same name, whose processes can hold the same locks at the same time: ' +
        this.#twinAdvice(schema, twin)
      : this.#ignoredSchemaText(schema);
    this.#warning = warning && printable(`${this.#use}: ${warning}`);
    this.#schema = schema;
    this.#isPrepared = true;
  }

  /** Returns the schema in which the table is, or is to be created. */
  #choose({ role, path, schemas }: Facts): Schema {
    const given = this.#givenSchema;
    const names = given === undefined ? [this.#schema?.name, ...path] : [given];
    const found = names.flatMap((name) => schemas.filter((each) => each.name === name));
    const schema = found.find(({ hasTable }) => hasTable) ?? found[0];
    if (schema?.hasUsage) return schema;
    if (schema !== undefined) {
      const grant = `GRANT USAGE ON SCHEMA ${schema.sqlName} TO ${role}`;
      throw misuse(`the role ${role} may not use the schema ${schema.sqlName}`, `run ${grant}`);
    }
    if (given !== undefined) {
      const create = `CREATE SCHEMA "${given}" AUTHORIZATION ${role}`;
      throw misuse(`the schema ${given} does not exist`, `run ${create}`);
    }
    throw misuse(
      `the search_path has no schema that the role ${role} may use`,
      `run GRANT USAGE ON SCHEMA public TO ${role}, or set \`table\` to schema.table`,
      this.#ignoredSchemaText(undefined),
    );
  }

  /** Of several processes that create the table at once, all but one get an error. */
  async #create(before: Facts): Promise<Facts> {
    const schema = this.#choose(before);
    const create = `CREATE TABLE ${this.#sqlName(schema)} ${COLUMNS}`;
    const [twin] = this.#twins(before, schema);
    // Released seeds have always created a second table, so they only warn.
    if (twin !== undefined && this.#use === 'referee' && this.#schema === undefined) {
      throw misuse(
        `the table is in the schema ${twin.sqlName}, which is not on the search_path`,
        this.#twinAdvice(schema, twin),
      );
    }
    let error: unknown = 'it still does not exist';
    try {
      await this.#query(create, []);
    } catch (cause) {
      error = cause;
    }
    const facts = await this.#readFacts();
    if (this.#choose(facts).hasTable) return facts;
    if ((stateOf(error) ?? INSUFFICIENT_PRIVILEGE) !== INSUFFICIENT_PRIVILEGE) throw error;
    throw misuse(
      `the role ${facts.role} cannot create the table ${this.#name} (${errorText(error)})`,
      `run ${create} in a migration`,
      this.#ignoredSchemaText(schema),
    );
  }

  /** Returns the other schemas with such a table, unless the option has decided between them. */
  #twins({ schemas }: Facts, own: Schema): Schema[] {
    if (this.#givenSchema !== undefined) return [];
    return schemas.filter(({ name, hasTable }) => hasTable && name !== own.name);
  }

  #ignoredSchemaText(used: Schema | undefined): string | undefined {
    const ignored = this.#ignoredSchema;
    if (ignored === undefined || ignored === used?.name) return undefined;
    return (
      `\`schema=${ignored}\` in the URL is ignored: remove it, or stop all processes and pass ` +
      `\`table: '"${ignored}".${this.#name}'\` to postgresReferee`
    );
  }

  #twinAdvice(own: Schema, twin: Schema): string {
    const option = ({ sqlName }: Schema): string => `\`table: '${sqlName}.${this.#name}'\``;
    return (
      `if both are the same application, pass ${option(twin)} in all its processes; ` +
      `otherwise pass ${option(own)} in this one`
    );
  }

  /** Reads the catalog, which also shows the tables that the role may not use. */
  async #readFacts(): Promise<Facts> {
    const rights = RIGHTS.map((right) => `has_table_privilege(c.oid, '${right}')`).join(' AND ');
    return runStatement<Facts>(this.#query, {
      select: {
        role: 'quote_ident(current_user)',
        isReadOnly: `current_setting('transaction_read_only')::boolean`,
        path: 'current_schemas(false)',
        schemas: `ARRAY(
          SELECT json_build_object('name', nspname, 'sqlName', quote_ident(nspname),
            'hasUsage', has_schema_privilege(n.oid, 'USAGE'),
            'hasTable', c.oid IS NOT NULL, 'hasRights', ${rights})
          FROM pg_namespace n LEFT JOIN pg_class c
            ON relnamespace = n.oid AND relname = $1::text AND relpersistence <> 't'
          WHERE c.oid IS NOT NULL OR nspname = $2::text OR nspname = ANY (current_schemas(false))
          ORDER BY nspname)`,
      },
      values: [this.#name, this.#givenSchema ?? this.#schema?.name ?? ''],
    });
  }

  /** After a schema, a keyword needs no quotes. */
  #sqlName(schema: Schema): string {
    return `${schema.sqlName}.${this.#name}`;
  }
}

function misuse(what: string, advice: string, note?: string): Problem {
  return new Problem(what, note === undefined ? advice : `${advice}; ${note}`, { isMisuse: true });
}

export const USES = {
  seeds: { caller: 'postgresSeeds', code: 'SEEDS_FAILED' },
  referee: { caller: 'postgresReferee', code: 'REFEREE_FAILED' },
} as const;
/** Postgres cuts names after 63 bytes, and would fold capitals that are not in quotes. */
const TABLE_NAME = /^(?:(?:([a-z_][a-z\d_]{0,62})|"([^"\0]{1,63})")\.)?([a-z_][a-z\d_]{0,62})$/;
const COLUMNS =
  '(cluster text, id text, address text NOT NULL, host text NOT NULL, ' +
  'started_at timestamptz NOT NULL, expires_at timestamptz NOT NULL, PRIMARY KEY (cluster, id))';
const RIGHTS = ['SELECT', 'INSERT', 'UPDATE', 'DELETE'];
const UNDEFINED_TABLE = '42P01';
const INSUFFICIENT_PRIVILEGE = '42501';
