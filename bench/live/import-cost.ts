/** CPU time of a new process until it can work: with the built package, and with ioredis. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median, sorted } from '../../src/lab/statistics.ts';
import { startRedis } from '../../test/adapters/redis-server.ts';
import { AppProcess } from '../../test/support/app-process.ts';
import { usableSystems } from '../load/rounds.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';

export async function* importCost({ quick }: BenchOptions): AsyncGenerator<Measurement> {
  if ((yield* usableSystems({ quick }, ['redis'])).length === 0) return;
  const redis = await startRedis();
  const env = { HEARSAY_HOME: mkdtempSync(join(tmpdir(), 'hearsay-')) };
  const member = new AppProcess([...EVAL, `${JOIN}; console.log('ready')`], { env });
  const cpuMsOf = (start: string, stop: string): number => {
    const program = `${start}; ${PRINT_CPU_MS}; ${stop}`;
    return Number(execFileSync(process.execPath, [...EVAL, program], { env }));
  };
  try {
    await member.line(/^ready$/);
    const connect = `import { Redis } from 'ioredis'; await new Redis('${redis.url}').ping()`;
    const pairs = Array.from({ length: quick ? 1 : 15 }, () => ({
      ours: cpuMsOf(JOIN, 'await cluster.leave()'),
      theirs: cpuMsOf(connect, 'process.exit()'),
    }));
    const msOf = (side: 'ours' | 'theirs') =>
      count(median(sorted(pairs.map((pair) => pair[side]))));
    const ratio = median(sorted(pairs.map(({ ours, theirs }) => ours / theirs)));
    yield {
      what: 'CPU time of a process to start, import and join a member',
      on: `beside importing ioredis and connecting; median of ${pairs.length} pairs`,
      measured: `${msOf('ours')} ms, ioredis ${msOf('theirs')} ms: ${ratio.toFixed(2)} ×`,
      target: 'at most 1 ×',
      met: ratio <= 1,
    };
  } finally {
    await member.kill();
    await redis.stop();
    rmSync(env.HEARSAY_HOME, { recursive: true });
  }
}

const EVAL = ['--input-type=module', '--eval'];
const JOIN = `import { joinCluster } from 'hearsay';
  const cluster = await joinCluster({ oneMachine: true })`;
const PRINT_CPU_MS = 'const cpu = process.cpuUsage(); console.log((cpu.user + cpu.system) / 1000)';
