export {
  postgresReferee,
  postgresSeeds,
  type PostgresConnectionOptions,
  type PostgresRefereeOptions,
  type PostgresSeedsOptions,
} from '../live/postgres/index.ts';
export type { PostgresQuery } from '../live/postgres/statement.ts';
