/** An empty Postgres for a sample. */
import type { TestContext } from 'vitest';
import { hasPostgres, PostgresServer } from '../adapters/postgres-server.ts';
import { skipWithout } from '../support/required-tool.ts';

/** Starts a server that ends with the test. */
export async function openDatabase(context: TestContext) {
  skipWithout(context, 'postgresql', hasPostgres);
  const server = await PostgresServer.create();
  const db = server.pool();
  context.onTestFinished(async () => db.end().then(async () => server.remove()));
  return { db, url: `postgres://postgres@127.0.0.1:${server.port}/postgres` };
}
