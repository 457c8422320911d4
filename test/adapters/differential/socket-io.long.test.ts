/**
 * Runs the same random programs with `@socket.io/redis-adapter` and with our adapter.
 *
 * `HEARSAY_PROGRAMS=1000` sets their number, and `HEARSAY_PROGRAMS=1@37` runs only seed 37.
 */
import { expect, onTestFinished, test } from 'vitest';
import { skipWithout } from '../../support/required-tool.ts';
import { startRedis } from '../redis-server.ts';
import { Deployment, type Observations, type System } from './deployment.ts';
import { drawProgram } from './programs.ts';

const [COUNT = 0, FIRST_SEED = 1] = (process.env['HEARSAY_PROGRAMS'] ?? '30')
  .split('@')
  .map(Number);
/** Programs that run side by side. */
const ROUND = 200;
const ROUND_MS_MAX = 180_000;

test(
  'clients and servers see the same as with the Redis adapter',
  { timeout: Math.ceil(COUNT / ROUND) * ROUND_MS_MAX },
  async (context) => {
    skipWithout(context, 'redis-server');
    const { observed, differences } = await compare('hearsay', FIRST_SEED, COUNT);
    const counts = `${observed} observations, ${differences.length} differences`;
    process.stdout.write(`socket.io beside Redis: ${COUNT} programs, ${counts}\n`);
    expect(differences.slice(0, 10)).toEqual([]);
    expect(observed).toBeGreaterThan(COUNT);
  },
);

test('the comparison finds a planted bug', async (context) => {
  skipWithout(context, 'redis-server');
  const { differences } = await compare('faulty', 1, 10);
  expect(differences).not.toEqual([]);
});

async function compare(system: System, firstSeed: number, count: number) {
  const redis = await startRedis();
  onTestFinished(async () => redis.stop());
  const [theirs, ours] = [new Deployment(), new Deployment()];
  onTestFinished(() => [theirs, ours].forEach((deployment) => deployment.stop()));
  await Promise.all([theirs.start('redis', redis.url), ours.start(system)]);
  const differences = [];
  let observed = 0;
  for (let done = 0; done < count; done += ROUND) {
    const length = Math.min(ROUND, count - done);
    const programs = Array.from({ length }, (_, index) => drawProgram(firstSeed + done + index));
    const [expected, actual] = await Promise.all([theirs.run(programs), ours.run(programs)]);
    differences.push(...differencesOf(expected, actual));
    observed += [...expected.values()].flat().length;
  }
  return { observed, differences };
}

/** Returns the first difference of each observer. Its name starts with the seed. */
function differencesOf(expected: Observations, actual: Observations) {
  return [...new Set([...expected.keys(), ...actual.keys()])].flatMap((observer) => {
    const [redis = [], hearsay = []] = [expected.get(observer), actual.get(observer)];
    const longer = redis.length > hearsay.length ? redis : hearsay;
    const at = longer.findIndex((_, index) => redis[index] !== hearsay[index]);
    return at < 0 ? [] : [{ observer, at, redis: redis[at], hearsay: hearsay[at] }];
  });
}
