/** Large epidemics: one rumor among a million nodes. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { median, sorted } from '../../src/entries/lab.ts';
import { LatencySimulation } from '../../src/lab/rumor/latency-simulation.ts';
import { stopRule } from '../../src/systems/rumor/stop-rule.ts';
import { FIRST_RELEASE } from '../../test/released/build.ts';
import { CpuLoad } from '../support/cpu-load.ts';
import { count, seeds, type BenchOptions, type Measurement } from '../support/measurement.ts';

const NODES = 1_000_000;

export function* rumor(options: BenchOptions): Iterable<Measurement> {
  yield wholeProcess(options);
  yield messageByMessage(options);
}

/** Runs this and the released program in turn, because the load of the machine changes. */
function wholeProcess(options: BenchOptions): Measurement {
  const checkout = process.cwd();
  const now = join(checkout, 'dist', 'cli', 'main.js');
  const released = FIRST_RELEASE.isIn(checkout) ? FIRST_RELEASE.program(checkout) : undefined;
  const runs = seeds(15, options).map((seed) => ({
    now: timedProcess(now, seed),
    released: released === undefined ? undefined : timedProcess(released, seed),
  }));
  const middle = (of: (run: (typeof runs)[number]) => number) => median(sorted(runs.map(of)));
  const text = (program: 'now' | 'released') => {
    const seconds = middle((run) => run[program]!.seconds);
    return `${seconds.toFixed(2)} s, ${middle((run) => run[program]!.megabytes).toFixed(0)} MB`;
  };
  const ratio = middle((run) => run.now.seconds / (run.released?.seconds ?? Number.NaN));
  const share = `${(100 * ratio).toFixed(0)} % of the released program: ${text('released')}`;
  return {
    what: 'hearsay sim rumor, push: whole process',
    on: `N = ${count(NODES)}, fanout 3, medians of ${runs.length} runs`,
    measured: released === undefined ? text('now') : `${text('now')}; ${share}`,
    target: '≤ 50 % of the time',
    met: released === undefined ? undefined : ratio <= 0.5,
  };
}

/** Prints the peak memory in kB when the program ends. */
const PRINT_MEMORY =
  'data:text/javascript,process.on("exit",()=>console.error(process.resourceUsage().maxRSS))';

function timedProcess(main: string, seed: number): { seconds: number; megabytes: number } {
  const flags = `sim rumor --fanout 3 --runs 1 --nodes ${NODES} --seed ${seed}`.split(' ');
  const begun = performance.now();
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--import', PRINT_MEMORY, main, ...flags],
    { encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(`${main} failed: ${stderr}`);
  return { seconds: (performance.now() - begun) / 1000, megabytes: Number(stderr) / 1000 };
}

function messageByMessage(options: BenchOptions): Measurement {
  const model = { mode: 'push-pull', fanout: 3, rule: stopRule('none'), nodes: NODES } as const;
  const busy = new CpuLoad();
  const simulation = new LatencySimulation({ ...model, loss: 0 }, [0.1, 0.9]);
  const rates = seeds(5, options).map((seed) => {
    const [before, begun] = [simulation.arrivals, performance.now()];
    simulation.run(seed);
    return (simulation.arrivals - before) / (performance.now() - begun) / 1000;
  });
  const megabytes = process.memoryUsage().rss / 1e6;
  const rate = median(sorted(rates));
  return {
    what: 'push-pull with random latency: million messages per second',
    on: `N = ${count(NODES)}, fanout 3, ${rates.length} runs; ${busy.text}`,
    measured: `${rate.toFixed(1)}, ${megabytes.toFixed(0)} MB`,
    target: '≥ 1.8, < 1,000 MB',
    met: rate >= 1.8 && megabytes < 1000,
  };
}
