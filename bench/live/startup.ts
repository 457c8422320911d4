/** CPU time of commands, daemons and the library, as ratios to `minimal-peer.ts`. Needs Linux. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AppProcess } from '../../test/support/app-process.ts';
import { compared, inTurn, type Figures } from '../load/rounds.ts';
import type { SystemName } from '../load/systems/client.ts';
import { packageFolderOf } from '../load/systems/systems.ts';
import type { Measurement } from '../support/measurement.ts';
import { cpuMsOf } from '../support/process-costs.ts';

export async function* startup(
  systems: readonly SystemName[],
  rounds: number,
): AsyncGenerator<Measurement> {
  const results = new Map(systems.map((system) => [system, [] as Figures[]]));
  for (let round = 0; round < rounds; round++) {
    for (const system of inTurn(systems, round)) {
      const machine = new Machine(packageFolderOf(system));
      try {
        results.get(system)!.push(await measure(machine));
      } finally {
        await machine.close();
      }
    }
  }
  yield* compared(results, 'one process', {});
}

async function measure(machine: Machine): Promise<Figures> {
  const minimal = async (): Promise<number> => cpuMs(await machine.start([MINIMAL]));
  await machine.agent('seed', 'cached'); // Fills the cache.
  await machine.start(LIBRARY);
  const beforeMs = await minimal();
  const cachedMs = cpuMs(await machine.agent('cached', 'cached'));
  const cold = await machine.agent('cold', 'cold');
  const times = {
    'a daemon starts and joins, with a cache folder': cachedMs,
    'a daemon starts and joins, without one': cpuMs(cold),
    '`hearsay members`, without a cache folder': machine.members('cold'),
    'a daemon starts without one, and answers its first request': cpuMs(cold),
    '`import` and `joinCluster()`': cpuMs(await machine.start(LIBRARY)),
  };
  const minimalMs = (beforeMs + (await minimal())) / 2;
  const ratios = Object.entries(times).map(
    ([what, ms]) => [`${what}, × minimal`, ms / minimalMs] as const,
  );
  return { 'CPU time of a minimal program, ms': minimalMs, ...Object.fromEntries(ratios) };
}

/** Runs the processes of one round. Like a container, it has no cache folder by default. */
class Machine {
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  readonly #env = {
    HOME: this.#folder,
    HEARSAY_HOME: join(this.#folder, 'home'),
    XDG_CACHE_HOME: '',
  };
  readonly #cwd: string;
  readonly #processes: AppProcess[] = [];
  #seed: string | undefined;

  constructor(packageFolder: string) {
    this.#cwd = packageFolder;
  }

  async start(args: readonly string[], env = {}): Promise<AppProcess> {
    const started = new AppProcess(args, { cwd: this.#cwd, env: { ...this.#env, ...env } });
    this.#processes.push(started);
    await started.line(/ready/);
    return started;
  }

  async agent(name: string, kind: 'cached' | 'cold'): Promise<AppProcess> {
    const flags = ['--name', name, '--bind', '127.0.0.1:0', '--secret', SECRET, '--json'];
    if (this.#seed !== undefined) flags.push('--join', this.#seed);
    const env = kind === 'cached' ? { XDG_CACHE_HOME: this.#folder } : {};
    const agent = await this.start(
      [MAIN, 'agent', ...flags, '--socket', join(this.#folder, name)],
      env,
    );
    this.#seed ??= (JSON.parse((await agent.line(/ready/)).input) as { address: string }).address;
    return agent;
  }

  /** Returns the command's CPU time. Only a shell can report it for a process that has exited. */
  members(agent: string): number {
    const command = [process.execPath, MAIN, 'members', '--socket', join(this.#folder, agent)];
    const env = { ...this.#env, TIMEFORMAT: '%3U %3S' };
    const { status, stderr } = spawnSync(
      'bash',
      ['--norc', '-c', 'time "$@"', 'bash', ...command],
      { cwd: this.#cwd, env, encoding: 'utf8' },
    );
    if (status !== 0) throw new Error(stderr);
    return stderr.split(' ').reduce((sum, seconds) => sum + 1000 * Number(seconds), 0);
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.kill()));
    rmSync(this.#folder, { recursive: true });
  }
}

const cpuMs = ({ child }: AppProcess): number => cpuMsOf(child);
const MAIN = 'dist/cli/main.js';
const MINIMAL = join(import.meta.dirname, 'minimal-peer.js');
const SECRET = Buffer.alloc(32, 'startup').toString('base64');
const LIBRARY = [
  '--input-type=module',
  '--eval',
  `import { joinCluster } from 'hearsay';
  await joinCluster({ oneMachine: true });
  console.log('ready');`,
];
