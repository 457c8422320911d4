/** Compiles the manual's samples and the doc comments' examples in strict mode. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { compileSamples, sampleFilesOf, type SampleFile } from './support/compile-samples.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from './support/ensure-built.ts';

/** Names that come from an earlier sample on the page, or stand for the reader's own code. */
const NAMES = `
import type { Express, RequestHandler } from 'express';
import type * as hearsay from 'hearsay';
import type { Pool } from 'pg';
declare global {
  const cluster: hearsay.Cluster;
  const options: hearsay.JoinClusterOptions;
  const deploys: hearsay.Topic<{ sha: string }>;
  const answers: hearsay.Answers;
  const users: ReturnType<typeof cluster.cache<User>>;
  const ring: ReturnType<typeof cluster.ring>;
  const offer: ReturnType<typeof cluster.services.offer>;
  const assert: typeof import('node:assert/strict');
  const worker: hearsay.Member;
  const clusters: Record<string, hearsay.Cluster>;
  const world: import('hearsay/testing').World;
  const reportSize: (io: hearsay.Io, report: (size: number) => void) => Promise<void>;
  const survivesFaults: (simulated: typeof world) => Promise<void>, holders: Set<string>;
  const createStore: typeof import('hearsay/rate-limit').createStore;
  const createAdapter: typeof import('hearsay/socket.io').createAdapter;
  const rateLimit: typeof import('express-rate-limit').rateLimit;
  const Server: typeof import('socket.io').Server;
  const io: import('socket.io').Server;
  const app: Express, logIn: RequestHandler, db: Pool;

  interface User { name: string }
  interface Offer { endsAt: number; shop: string }
  interface Article { title: string }
  class Order { id: number; total(): number }
  const database: {
    findUser(id: string): Promise<User>;
    findOffer(id: string): Promise<Offer>;
    rename(id: string, name: string): Promise<void>;
  };
  type Task = () => Promise<void>;
  const backUp: Task, backfill: Task, cleanUp: Task, importNewItems: Task, migrate: Task;
  const rebuildIndex: Task, reloadBans: Task, sendReport: Task;
  const start: Task, stop: Task, store: Task, sync: Task;
  const fetchSecret: () => Promise<string>, render: () => Promise<string>;
  const addToIndex: (article: Article) => Promise<void>;
  const save: (batch: string[]) => Promise<void>, batches: string[][];
  const transfer: (from: string, to: string) => Promise<void>, from: string, to: string;
  const loadCount: (tenant: string) => Promise<number>;
  const saveCount: (tenant: string, count: number) => Promise<void>;
  const measure: (payload: unknown) => number;
  const banned: Set<string>, uploads: Set<string>, visits: Map<string, number>;
  const index: { isLoaded: boolean }, openRequests: number;
  const renderPage: (id: string, page: number, options: object) => Promise<void>;
  const summarize: (text: string, signal: AbortSignal) => Promise<string>;
  const model: { tokens(prompt: string, signal: AbortSignal): AsyncIterable<string> };
  const conversationId: string;
  const tenants: string[], url: string, searchUrl: string;
}
`;

/** Unlike a sample, an `@example` leaves out its imports. */
const EXAMPLE_NAMES = `
import { test } from 'node:test';
import { Declined, joinCluster, shareCluster, type Cluster, type Referee } from 'hearsay';
import { HearsayClient } from 'hearsay/client';
import { createKeyvStore } from 'hearsay/keyv';
import { kubernetesReferee } from 'hearsay/kubernetes';
import { experiment } from 'hearsay/lab';
import { createMetrics } from 'hearsay/metrics';
import { postgresReferee, postgresSeeds } from 'hearsay/postgres';
import { explore, memoryReferee, refereeTests, World } from 'hearsay/testing';
import Keyv from 'keyv';
declare const pool: import('pg').Pool, id: string;
declare const deliver: (mail: unknown) => void, myReferee: (url: string) => Referee;
`;

/** In the NestJS adapter's examples, `app` isn't an Express application. */
const NEST_NAMES = `
import { ClusterIoAdapter } from 'hearsay/nestjs/socket.io';
declare const app: import('@nestjs/common').INestApplication;
`;

test('all samples and examples compile', { timeout: BUILD_MS_MAX }, async () => {
  ensureBuilt();
  // test/recipes/nest.full.test.ts compiles the samples of NestJS, because it has their packages.
  // The blocks in api/ are signatures.
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && !/^(api|guide.nestjs)\b/.test(name))
    .map((name) => join('docs', name));
  const samples = ['README.md', 'README.zh-CN.md', ...docs].flatMap((page) =>
    sampleFilesOf(page, readFileSync(join(root, page), 'utf8')),
  );
  expect(samples.length).toBeGreaterThan(80);
  const examples = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!\.test)\.ts$/.test(name))
    .flatMap((name) => examplesOf(join('src', name)));
  expect(examples.length).toBeGreaterThan(40);
  const result = await compileSamples('samples', [...samples, ...examples], NAMES);
  expect(result).toEqual({ stdout: '', status: 0 });
});

/** Returns a file for each `@example` in a source file. An example ends at the next tag. */
function examplesOf(source: string): SampleFile[] {
  const text = readFileSync(join(root, source), 'utf8');
  const names = source.includes('nestjs') ? NEST_NAMES : EXAMPLE_NAMES;
  return [...text.matchAll(/\* @example\s(.*?)(?=\* @|\*\/)/gs)].map(([, lines = ''], index) => ({
    path: join(source.replace(/\.ts$/, ''), `${index + 1}.ts`),
    code: names + lines.replaceAll(/^ *\* ?/gm, ''),
  }));
}
