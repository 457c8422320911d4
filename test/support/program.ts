/**
 * Runs the compiled program as a process: a command to its end, or an agent until the test ends.
 */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { afterEach, beforeAll } from 'vitest';
import { userSecret } from '../../src/live/user-credentials.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from './ensure-built.ts';
import { temporaryFolder } from './temporary-folder.ts';

export class Program {
  /** Temporary folder, also for the control sockets. */
  readonly folder = temporaryFolder();
  readonly #agents: ChildProcess[] = [];
  #main = join(root, 'dist', 'cli', 'main.js');

  /**
   * Call it at the top of a test file, because it registers hooks of vitest.
   *
   * @param build builds another program and returns the path of its main file
   */
  constructor(build?: () => string) {
    beforeAll(() => {
      // Its agents can then join the nodes of this process.
      const credentials = join(this.folder, 'home', 'credentials');
      mkdirSync(credentials, { recursive: true, mode: 0o700 });
      copyFileSync(userSecret().file, join(credentials, 'secret'));
      if (build === undefined) ensureBuilt();
      else this.#main = build();
    }, BUILD_MS_MAX);
    afterEach(async () => {
      for (const agent of this.#agents.splice(0)) {
        agent.kill('SIGKILL');
        if (agent.exitCode === null && agent.signalCode === null) await once(agent, 'exit');
      }
    });
  }

  run(args: readonly string[], { cwd, env = {}, input = '' }: RunOptions = {}) {
    const done = spawnSync(process.execPath, [this.#main, ...args], {
      cwd,
      encoding: 'utf8',
      env: { ...this.#environment, ...env },
      input,
      timeout: RUN_MS_MAX,
    });
    return { code: done.status, out: done.stdout, error: done.stderr };
  }

  /** Starts an agent. Resolves when it has joined. `ended` resolves with its exit code. */
  async agent(name: string, args: readonly string[] = [], options: RunOptions = {}) {
    const flags = ['agent', '--name', name, '--bind', '127.0.0.1:0', '--json', ...args];
    const child = this.spawn(flags, options);
    const ended = once(child, 'exit').then(([code]) => code as number | null);
    const ready = JSON.parse(await firstLine(child)) as {
      address: string;
      socket: string;
      members: number;
      /** Null without the flag `--http`. */
      http: string | null;
      tokenFile: string | null;
    };
    return { name, child, ended, ...ready };
  }

  /** Starts a process with an open standard input. */
  spawn(args: readonly string[], { cwd, env = {} }: RunOptions = {}) {
    const child = spawn(process.execPath, [this.#main, ...args], {
      cwd,
      env: { ...this.#environment, ...env },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    this.#agents.push(child);
    return child;
  }

  get #environment(): NodeJS.ProcessEnv {
    const { folder } = this;
    // Other tests leave traces of an application in the shared home.
    const home = join(folder, 'home');
    return { ...process.env, HEARSAY_HOME: home, XDG_RUNTIME_DIR: folder, TMPDIR: folder };
  }
}

/** Longer commands are killed and have the exit code null. */
const RUN_MS_MAX = 60_000;

export interface RunOptions {
  readonly env?: NodeJS.ProcessEnv;
  /** Working folder. */
  readonly cwd?: string;
  /** Text for the standard input. */
  readonly input?: string;
}

/** First line of a process's standard output. */
export async function firstLine({ stdout }: { readonly stdout: Readable }): Promise<string> {
  const [line] = (await once(createInterface(stdout), 'line')) as [string];
  return line;
}
