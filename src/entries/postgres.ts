export {
  postgresReferee,
  postgresSeeds,
  type PostgresRefereeOptions,
  type PostgresSeedsOptions,
} from '../adapters/postgres/index.ts';
export type { PostgresQuery } from '../adapters/postgres/statement.ts';
