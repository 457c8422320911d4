/** CPU time of a new process until it can work: with this build, the last release and ioredis. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startRedis } from '../../test/adapters/redis-server.ts';
import { AppProcess } from '../../test/support/app-process.ts';
import { compared, inTurn, usableSystems, type Figures } from '../load/rounds.ts';
import type { SystemName } from '../load/systems/client.ts';
import { packageFolderOf } from '../load/systems/systems.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { startup } from './startup.ts';

export async function* importCost(options: BenchOptions): AsyncGenerator<Measurement> {
  const { quick, rounds = quick ? 1 : 15 } = options;
  const systems = yield* usableSystems(options, ['hearsay', 'released', 'redis']);
  const results = new Map(systems.map((system) => [system, [] as Figures[]]));
  const redis = systems.includes('redis') ? await startRedis() : undefined;
  const homes = mkdtempSync(join(tmpdir(), 'hearsay-'));
  const placeOf = (system: SystemName) => ({
    cwd: packageFolderOf(system),
    env: { HEARSAY_HOME: join(homes, system) },
  });
  const members = systems
    .filter((system) => system !== 'redis')
    .map((system) => new AppProcess([...EVAL, `${JOIN}; console.log('ready')`], placeOf(system)));
  const connect = `import { Redis } from 'ioredis'; ${NOTE};
    await new Redis('${redis?.url}').ping()`;
  try {
    for (const member of members) await member.line(/^ready$/);
    for (let round = 0; round < rounds; round++) {
      for (const system of inTurn(systems, round)) {
        const program =
          system === 'redis'
            ? `${connect}; ${PRINT}; process.exit()`
            : `${JOIN}; ${PRINT}; await cluster.leave()`;
        const output = execFileSync(process.execPath, [...EVAL, program], placeOf(system));
        const usages = JSON.parse(String(output)) as NodeJS.CpuUsage[];
        const [importedMs, readyMs] = usages.map((cpu) => (cpu.user + cpu.system) / 1000);
        results.get(system)!.push({ [IMPORTED]: importedMs!, [READY]: readyMs! });
      }
    }
    yield* compared(results, 'one process', { [IMPORTED]: GOALS, [READY]: GOALS });
  } finally {
    for (const member of members) await member.kill();
    await redis?.stop();
    rmSync(homes, { recursive: true });
  }
  yield* startup(
    systems.filter((system) => system !== 'redis'),
    rounds,
  );
}

const IMPORTED = 'CPU time to start and import, ms';
const READY = 'CPU time to start, import, and join or connect, ms';
const GOALS = { redis: 1.1, released: 1 };
const EVAL = ['--input-type=module', '--eval'];
const NOTE = 'const imported = process.cpuUsage()';
const PRINT = 'console.log(JSON.stringify([imported, process.cpuUsage()]))';
const JOIN = `import { joinCluster } from 'hearsay'; ${NOTE};
  const cluster = await joinCluster({ oneMachine: true })`;
