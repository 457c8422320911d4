export {
  postgresReferee,
  postgresSeeds,
  type PostgresConnectionOptions,
  type PostgresRefereeOptions,
  type PostgresSeedsOptions,
} from '../live/postgres/index.ts';
export type { PostgresQuery } from '../live/postgres/statement.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';
