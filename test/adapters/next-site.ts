/** The app in `next-app` on real servers, with a database and a seed in this process. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { AppProcess } from '../support/app-process.ts';
import { addHearsay, installProject } from '../support/installed-project.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { installPm2, PM2_OFFLINE } from '../recipes/pm2-deploys.ts';
import { freePorts } from '../systems/live/program-process.ts';

export class NextSite {
  /** Version of the data of each tag; 0 if missing. */
  readonly versions = new Map<string, number>();
  /** Delays the answer of the database after it has read the version. */
  beforeAnswer: (() => Promise<unknown>) | undefined;
  readonly #seed: Cluster;
  readonly #standalone: string;
  readonly #processes: AppProcess[] = [];
  #pm2: ((command: string) => AppProcess) | undefined;
  readonly #database = createServer((request, response) => {
    const text = `version-${this.versions.get(request.url!.slice(1)) ?? 0}`;
    void Promise.resolve(this.beforeAnswer?.()).then(() => response.end(text));
  });

  /** @param standalone empty folder outside the checkout, where no other package can be found */
  constructor(seed: Cluster, standalone: string) {
    this.#seed = seed;
    this.#standalone = standalone;
  }

  /** Resolves with the output. */
  async build(): Promise<string> {
    await install();
    await once(this.#database.listen(0, '127.0.0.1'), 'listening');
    const build = this.#spawn([NEXT, 'build']);
    if ((await build.ended()) !== 0) throw new Error(build.lines.join('\n'));
    const options = { recursive: true, verbatimSymlinks: true };
    cpSync(join(FOLDER, '.next/standalone'), this.#standalone, options);
    return build.lines.join('\n');
  }

  /** Runs `next start` as two processes with one port. */
  async startUnderPm2(env: object): Promise<NextServer> {
    const [port] = await freePorts(1);
    const program = await installPm2();
    const own = { ...env, ...PM2_OFFLINE, PM2_HOME: join(this.#standalone, 'pm2') };
    this.#pm2 = (command) => this.#spawn([program, ...command.split(' ')], own);
    await this.#pm2(`start ${NEXT} -i 2 -- start -H 127.0.0.1 -p ${port}`).ended();
    const child = this.#pm2('logs --raw --lines 1000');
    return new NextServer(child, `http://127.0.0.1:${port}`);
  }

  /** Builds another app with the same packages, and starts two servers of it. */
  async startOther(write: (folder: string) => void, env: object): Promise<NextServer[]> {
    write(join(FOLDER, 'other'));
    const build = this.#spawn([NEXT, 'build', 'other']);
    if ((await build.ended()) !== 0) throw new Error(build.lines.join('\n'));
    return [await this.start('start', env, 'other'), await this.start('start', env, 'other')];
  }

  /** Changes a file of the app, as an editor does. */
  save(path: string, before: string, after: string): void {
    const file = join(FOLDER, path);
    writeFileSync(file, readFileSync(file, 'utf8').replace(before, after));
  }

  async start(mode: 'start' | 'dev' | 'standalone', env = {}, app = '.'): Promise<NextServer> {
    // The standalone server reads port 0 as 3000.
    const [PORT] = mode === 'standalone' ? await freePorts(1) : [0];
    const args =
      mode === 'standalone'
        ? [join(this.#standalone, 'server.js')]
        : [NEXT, mode, app, '-H', '127.0.0.1', '-p', '0'];
    const child = this.#spawn(args, {
      ...env,
      PORT,
      ...(mode === 'dev' && { NODE_ENV: 'development' }),
    });
    const [url] = await child.line(/http:\/\/127\.0\.0\.1:\d+/);
    await child.line(/Ready/);
    return new NextServer(child, url);
  }

  /** Sends SIGTERM, because `next dev` must end its child process. */
  async close(): Promise<void> {
    await this.#pm2?.('kill').ended();
    this.#database.close().closeAllConnections();
    await Promise.all(this.#processes.map(async (child) => child.kill('SIGTERM')));
  }

  #spawn(args: readonly string[], extra = {}): AppProcess {
    const env = {
      ...ownHomeEnv(this.#standalone),
      NEXT_TELEMETRY_DISABLED: '1',
      NODE_ENV: 'production',
      HOSTNAME: '127.0.0.1',
      DATABASE: `http://127.0.0.1:${(this.#database.address() as AddressInfo).port}`,
      // The seed's generated secret is there.
      HEARSAY_HOME: process.env['HEARSAY_HOME'],
      HEARSAY_JOIN: this.#seed.self.address,
      HEARSAY_CLUSTER: 'default',
      HEARSAY_BIND: '127.0.0.1:0',
      ...extra,
    };
    const child = new AppProcess(args, { cwd: FOLDER, env });
    this.#processes.push(child);
    return child;
  }
}

export class NextServer {
  readonly process: AppProcess;
  readonly url: string;

  constructor(child: AppProcess, url: string) {
    this.process = child;
    this.url = url;
  }

  async text(path: string, request?: RequestInit): Promise<string> {
    const response = await fetch(this.url + path, request);
    if (response.ok) return response.text();
    throw new Error(`${path}: ${response.status}\n${this.process.lines.join('\n')}`);
  }

  async version(path: string): Promise<number> {
    return Number(/version-(\d+)/.exec(await this.text(path))?.[1]);
  }

  async update(what: { tag: string; profile?: unknown } | { path: string }): Promise<void> {
    await this.text('/update', { method: 'POST', body: JSON.stringify(what) });
  }
}

/** Paths that show the data of a tag, one for each kind of entry. */
export function pathsOf(tag: string): string[] {
  const kinds = ['page', 'data/use-cache', 'data/fetch', 'data/unstable-cache'];
  return kinds.map((kind) => `/${kind}/${tag}`);
}

async function install(): Promise<void> {
  await promisify(execFile)(process.execPath, ['scripts/build.mjs']);
  for (const path of ['app', 'pages', 'other', '.next'])
    rmSync(join(FOLDER, path), { recursive: true, force: true });
  await installProject('test/adapters/next-app', FOLDER);
  addHearsay(FOLDER);
}

/** Tests and benchmarks run in the root of the checkout. */
const FOLDER = resolve('.cache/next-app');
const NEXT = 'node_modules/next/dist/bin/next';
