/** What `hearsay serve` adds to a direct request to FastAPI, beside a NATS service in Python. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { inTurn, rangeText, rounded, usableSystems } from '../load/rounds.ts';
import { cpuMs } from '../support/cpu-load.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { cpuMsOf } from '../support/process-costs.ts';
import { openRoutes, type Route } from './routes.ts';

interface Load {
  readonly title: string;
  readonly delay: string;
  readonly unit: 'call' | 'item';
  /** Returns the delays, and the number of calls or items. */
  run(route: Route, share: number): Promise<[delaysMs: number[], count: number]>;
}

const CALLS: Load = {
  title: 'FastAPI, one call at a time',
  delay: 'round trip',
  unit: 'call',
  async run(route, share) {
    const delaysMs: number[] = [];
    for (let id = 0; id < 1000 * share; id++) {
      const startMs = nowMs();
      await route.echo({ id, text: 'hello' });
      delaysMs.push(nowMs() - startMs);
    }
    return [delaysMs, delaysMs.length];
  },
};

const ITEMS: Load = {
  title: 'FastAPI, 20 streams of 50 items/s',
  delay: 'delay',
  unit: 'item',
  async run(route, share) {
    const delaysMs: number[] = [];
    const receive = (item: unknown): unknown =>
      delaysMs.push(nowMs() - (item as { atMs: number }).atMs);
    const read = async (_: unknown, offsetMs: number): Promise<void> => {
      await sleep(offsetMs);
      await route.stream('tokens', { count: 100 * share, gapMs: 20 }, receive);
    };
    await Promise.all(Array.from({ length: 20 }, read));
    return [delaysMs, delaysMs.length];
  },
};

const MODEL: Load = {
  title: 'model server, answers of 20 tokens',
  delay: 'time to the first item',
  unit: 'item',
  async run(route, share) {
    const messages = [{ role: 'user', content: 'Explain gossip protocols.' }];
    const prompt = { messages, stream: true, max_tokens: 20, temperature: 0 };
    const delaysMs: number[] = [];
    let count = 0;
    for (let i = 0; i < 10 * share; i++) {
      const startMs = nowMs();
      await route.stream('model', prompt, () => (count++, (delaysMs[i] ??= nowMs() - startMs)));
    }
    return [delaysMs, count];
  },
};

export async function* workers(options: BenchOptions): AsyncGenerator<Measurement> {
  const { quick, rounds = quick ? 1 : 5 } = options;
  if ((yield* usableSystems({ quick }, ['nats'])).length === 0) return;
  if (spawnSync('python3', ['-c', 'import fastapi, httpx, nats, uvicorn']).status !== 0)
    return yield skipped('Python', 'run `pip install fastapi httpx nats-py uvicorn`');
  const hasModel = process.env.MODEL_URL !== undefined;
  await using stack = new AsyncDisposableStack();
  const routes = await openRoutes(stack);
  for (const load of hasModel ? [CALLS, ITEMS, MODEL] : [CALLS, ITEMS]) {
    const results = new Map(routes.map((route) => [route, [] as number[][]]));
    // The first round only warms up.
    for (let round = 0; round <= rounds; round++)
      for (const route of inTurn(routes, round)) {
        const beginMs = totalCpuMs(route);
        const [delaysMs, count] = await load.run(route, quick ? 0.1 : 1);
        const figures = [median(sorted(delaysMs)), (totalCpuMs(route) - beginMs) / count];
        if (round > 0) results.get(route)!.push(figures);
      }
    yield* linesOf(load, results, rounds);
  }
  if (!hasModel) yield skipped('a model server', 'set MODEL_URL to its `/v1/chat/completions`');
}

function* linesOf(load: Load, results: Map<Route, number[][]>, rounds: number) {
  const measures = [`median ${load.delay}, ms`, `CPU time per ${load.unit}, ms`];
  for (const [i, measure] of measures.entries()) {
    const columns = [...results].map(([{ title }, all]) => ({
      title,
      values: sorted(all.map((figures) => figures[i]!)),
    }));
    yield {
      what: `${load.title}; ${measure}`,
      on: `${rounds} rounds: ${columns.map(({ values }) => rangeText(values)).join('; ')}`,
      measured: columns
        .map(({ title, values }) => `${title}: ${rounded(median(values))}`)
        .join('; '),
      target: '–',
    };
  }
}

function skipped(what: string, advice: string): Measurement {
  return { what, on: 'this machine', measured: `not measured: ${advice}`, target: '–' };
}

function totalCpuMs({ programs }: Route): number {
  return programs.reduce((sum, { child }) => sum + cpuMsOf(child), cpuMs());
}

/** On the clock of Python's `time.monotonic`. */
function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
