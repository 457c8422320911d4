/** The systems that a load test can run, and the servers that they need. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LAST_RELEASE } from '../../../test/released/build.ts';
import {
  freePorts,
  startProcess,
  untilPrinted,
  type RealProgram,
} from '../../../test/systems/live/program-process.ts';
import type { Work } from '../works.ts';
import type { SystemName } from './client.ts';

interface System {
  readonly title: string;
  readonly lacks?: readonly Work['kind'][];
  readonly server?: Server;
  /** Program of a system that has no server. */
  readonly command?: string;
  /** Options of hearsay that differ from the defaults. */
  readonly tuning?: Readonly<Record<string, number>>;
}

interface Server {
  readonly command: string;
  /** Content of its configuration file. No limit may make it drop a subscriber that lags. */
  config(port: number): readonly string[];
  readonly configFlag: readonly string[];
  readonly readyText: string;
}

export const SYSTEMS: Readonly<Record<SystemName, System>> = {
  hearsay: { title: 'hearsay' },
  'hearsay-lost': { title: 'hearsay, lostAfterMs 2 s', tuning: { lostAfterMs: 2000 } },
  released: { title: `v${LAST_RELEASE.version}` },
  bare: { title: 'bare TCP', lacks: ['topics', 'writes', 'emits'] },
  serf: { title: 'Serf', command: 'serf' },
  // The version is pinned in bench/fleet/memberlist/go.mod. Its default compression costs CPU time.
  memberlist: { title: 'memberlist 0.7.0' },
  'memberlist-uncompressed': { title: 'memberlist, uncompressed' },
  redis: {
    title: 'Redis',
    server: {
      command: 'redis-server',
      config: (port) => [
        'bind 127.0.0.1',
        `port ${port}`,
        'save ""',
        'client-output-buffer-limit pubsub 0 0 0',
      ],
      configFlag: [],
      readyText: 'Ready to accept connections',
    },
  },
  nats: {
    title: 'NATS',
    lacks: ['writes', 'emits'],
    server: {
      command: 'nats-server',
      config: (port) => [`listen: 127.0.0.1:${port}`, 'max_pending: 2GB', 'write_deadline: "60s"'],
      configFlag: ['--config'],
      readyText: 'Server is ready',
    },
  },
};

/** Returns what a user must do before the system can run, if anything. */
export function obstacleOf(name: SystemName): string | undefined {
  if (name === 'released' && !LAST_RELEASE.isIn(process.cwd()))
    return 'run `git fetch --unshallow`';
  if (name.startsWith('memberlist') && spawnSync('go', ['version']).status !== 0)
    return 'install Go';
  const { server, command = server?.command } = SYSTEMS[name];
  return command && versionOf(command) === undefined ? `install ${command}` : undefined;
}

/** Title with the version of its program. */
export function fullTitleOf(name: SystemName): string {
  const { title, server, command = server?.command } = SYSTEMS[name];
  return command === undefined ? title : `${title} ${versionOf(command)}`;
}

export function packageFolderOf(name: SystemName): string {
  return name === 'released' ? LAST_RELEASE.build(process.cwd()) : process.cwd();
}

/** Starts a server on a free port of loopback. */
export async function startServer(server: Server): Promise<RealProgram & { address: string }> {
  const [port] = await freePorts(1);
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  try {
    const file = join(folder, 'server.conf');
    writeFileSync(file, `${server.config(port!).join('\n')}\n`);
    const program = startProcess(server.command, [...server.configFlag, file]);
    await untilPrinted(program, server.readyText);
    return { ...program, address: `127.0.0.1:${port}` };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Undefined if the program is not installed. */
function versionOf(command: string): string | undefined {
  const { error, stdout } = spawnSync(command, ['--version'], { encoding: 'utf8' });
  return error === undefined ? /\d+\.\d+\.\d+/.exec(stdout)?.[0] : undefined;
}
